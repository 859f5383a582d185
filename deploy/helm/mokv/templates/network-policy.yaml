{{- if .Values.networkPolicy.enabled -}}
{{- $port := include "mokv.podPort" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "mokv.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "mokv.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Allow traffic from the other nodes and the `helm test` pod.
    - from:
        - podSelector:
            matchLabels:
              {{- include "mokv.instanceLabels" . | nindent 14 }}
      ports:
        - {port: {{ $port }}, protocol: TCP}
        - {port: 8401, protocol: TCP}
        - {port: 8401, protocol: UDP}
    - ports: [{port: {{ $port }}, protocol: TCP}]
      {{- with include "mokv.clientSources" . }}
      from: {{ . }}
      {{- end }}
    - ports: [{port: 4000, protocol: TCP}]
      {{- with .Values.networkPolicy.metrics }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
