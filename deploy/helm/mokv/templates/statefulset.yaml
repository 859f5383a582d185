{{- $name := include "mokv.name" . -}}
{{- $tls := include "mokv.tls" . -}}
{{- $port := include "mokv.podPort" . -}}
{{- $hasBackupVolume := and .Values.backup.enabled .Values.backup.volume -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "mokv.metadata" (list . "") | nindent 2 }}
spec:
  # Nodes read the replica count at runtime. The pod template does not depend on it, so scaling restarts no pods.
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # Start pods in parallel, because none becomes ready until a majority is running.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "mokv.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mokv.nodeLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ include "mokv.config" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "mokv.podSpec" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- $nodes := dict "matchLabels" (include "mokv.nodeLabels" . | fromYaml) }}
      {{- $machine := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $nodes }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $machine }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $machine }}}]
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {{ toJson $nodes }}
      containers:
        - {{- include "mokv.container" . | nindent 10 }}
          args:
            - serve
            - --config-file=/etc/mokv/config/mokv.yaml
            - --node-name=$(POD_NAME)
            - --advertise-addr=$(POD_IP)
            {{- if not (dig "advertise-client-addr" "" (.Values.config | default dict)) }}
            # etcd clients verify the addresses in the member list, and the certificate covers names but no pod IPs.
            - --advertise-client-addr=$(POD_NAME).{{ include "mokv.nodesDomain" . }}
            {{- end }}
            {{- if $tls }}
            - --peer-tls-cert-file=/etc/mokv/secrets/$(POD_NAME).pem
            - --peer-tls-key-file=/etc/mokv/secrets/$(POD_NAME)-key.pem
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- include "mokv.adminVariables" . | nindent 12 }}
            {{- if not $tls }}
            - {name: MOKV_ENDPOINTS, value: "127.0.0.1:{{ $port }}"}
            {{- end }}
            {{- include "mokv.memoryVariables" . | trim | nindent 12 }}
            {{- if .Values.holdVersion }}
            # A variable, because older releases reject unknown keys in the config file.
            - {name: MOKV_HOLD_VERSION, value: "true"}
            {{- end }}
          ports:
            - {name: {{ include "mokv.podPortName" . }}, containerPort: {{ $port }}}
            - {name: gossip-tcp, containerPort: 8401}
            - {name: gossip-udp, containerPort: 8401, protocol: UDP}
            - {name: metrics, containerPort: 4000}
          # The port opens only after the store has loaded, which can take minutes.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            failureThreshold: 450
            terminationGracePeriodSeconds: 30
          # A node without quorum still passes this probe, because restarting it would not help.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          # A leader election finishes before the third failed probe, so pods stay ready during a failover.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests: {cpu: {{ .Values.cpu | quote }}, memory: {{ .Values.memory }}}
            limits: {memory: {{ .Values.memory }}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/mokv}
            - {name: config, mountPath: /etc/mokv/config, readOnly: true}
            - {name: secrets, mountPath: /etc/mokv/secrets, readOnly: true}
            {{- if $tls }}
            - {name: root, mountPath: /etc/mokv/root, readOnly: true}
            {{- end }}
            {{- if $hasBackupVolume }}
            - {name: backups, mountPath: /var/backups/mokv}
            {{- end }}
        {{- with .Values.extraContainers }}{{ toYaml . | nindent 8 }}{{ end }}
      volumes:
        - name: config
          configMap: {name: {{ $name }}}
        {{- if $tls }}
        - name: root
          secret: {secretName: {{ $name }}-user-root, defaultMode: 288} # 0440
        {{- end }}
        - name: secrets
          projected:
            defaultMode: 288
            sources:
              - secret: {name: {{ $name }}-gossip}
              {{- if $tls }}
              - secret:
                  name: {{ $name }}-server
                  items:
                    - {key: ca.crt, path: ca.pem}
                    - {key: tls.crt, path: server.pem}
                    - {key: tls.key, path: server-key.pem}
              {{- range until (include "mokv.podsMax" . | int) }}
              - secret:
                  name: {{ $name }}-peer-{{ . }}
                  items:
                    - {key: tls.crt, path: {{ $name }}-{{ . }}.pem}
                    - {key: tls.key, path: {{ $name }}-{{ . }}-key.pem}
              {{- end }}
              {{- end }}
        {{- if $hasBackupVolume }}
        - name: backups
          {{- toYaml .Values.backup.volume | nindent 10 }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- if not $tls }}
        # Claim templates are immutable, so Kubernetes rejects a change of tls.enabled even if Helm cannot check it.
        annotations: {mokv/created-without-tls: "true"}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size | quote }}}
