apiVersion: v1
kind: Service
metadata:
  {{- include "mokv.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if and (include "mokv.isExternal" .) .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  selector:
    {{- include "mokv.nodeLabels" . | nindent 4 }}
  ports:
    - {name: client, port: {{ include "mokv.servicePort" . }}, targetPort: {{ include "mokv.podPortName" . }}}
---
# Headless Service that the nodes use to discover each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "mokv.metadata" (list . "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "mokv.nodeLabels" . | nindent 4 }}
  ports:
    - {name: client, port: {{ include "mokv.podPort" . }}, targetPort: {{ include "mokv.podPortName" . }}}
    - {name: gossip-tcp, port: 8401, targetPort: gossip-tcp}
    - {name: gossip-udp, port: 8401, targetPort: gossip-udp, protocol: UDP}
    - {name: metrics, port: 4000, targetPort: metrics}
