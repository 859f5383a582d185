{{- /* Fewer than three voters can never spare one, and a budget would block the drain of a machine for ever. */ -}}
{{- if ge (int .Values.replicas) 3 -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "mokv.metadata" (list . "") | nindent 2 }}
spec:
  # Kubernetes rounds up, so this is the quorum of any number of replicas, also after `kubectl scale`.
  minAvailable: 51%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "mokv.nodeLabels" . | nindent 6 }}
{{- end }}
