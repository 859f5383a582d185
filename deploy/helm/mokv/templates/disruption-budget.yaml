{{- /* With fewer than three voters, no pod can be evicted safely, so a budget would block node drains forever. */ -}}
{{- if ge (int .Values.replicas) 3 -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "mokv.metadata" (list . "") | nindent 2 }}
spec:
  # Kubernetes rounds up, so 51% is a quorum for any replica count, even after `kubectl scale`.
  minAvailable: 51%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "mokv.nodeLabels" . | nindent 6 }}
{{- end }}
