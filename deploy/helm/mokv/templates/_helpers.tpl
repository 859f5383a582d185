{{/* Truncated to 40 characters to leave room for suffixes. */}}
{{- define "mokv.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-mokv") (contains "mokv" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{/* Certificates are issued for the maximum cluster size, so scaling does not affect existing pods. */}}
{{- define "mokv.podsMax" -}}7{{- end }}

{{/* "true" or empty. The value is missing after --reuse-values from 0.5 and earlier, which always use TLS. */}}
{{- define "mokv.tls" -}}
{{- if dig "enabled" true (.Values.tls | default dict) }}true{{ end -}}
{{- end }}

{{/* Who issues the certificates: "job", "cert-manager", or empty without TLS. */}}
{{- define "mokv.issuer" -}}
{{- if include "mokv.tls" . }}{{ .Values.certificates.issuedBy }}{{ end -}}
{{- end }}

{{/* The value is missing after --reuse-values from 0.5 and earlier. */}}
{{- define "mokv.servicePort" -}}
{{- .Values.service.port | default 8400 | int -}}
{{- end }}

{{/*
The pods' port for clients and Raft. It does not follow service.port, because changing it would cut off the old pods
during a rollout. Without TLS it is etcd's, since no Service maps the port for clients that use the pods' own names.
*/}}
{{- define "mokv.podPort" -}}
{{- if include "mokv.tls" . }}8400{{ else }}2379{{ end -}}
{{- end }}

{{/*
A subchart's alias is part of the selectors, so that one store's Service never reaches another in the same release.
Selectors are immutable, so with TLS they stay as in 0.5.
*/}}
{{- define "mokv.instanceLabels" -}}
app.kubernetes.io/name: {{ if include "mokv.tls" . }}mokv{{ else }}{{ .Chart.Name | quote }}{{ end }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/*
The name of the pods' client port. Stores with TLS in one release select each other's pods, and with cert-manager they
may share a CA. A Service skips pods without its target port, so all stores but the first use a name of their own. The
first keeps the name of 0.5, or its Service would skip the old pods in an upgrade. Subcharts share only .Release.
*/}}
{{- define "mokv.podPortName" -}}
{{- $port := "client" -}}
{{- if eq (include "mokv.issuer" .) "cert-manager" -}}
  {{- $name := include "mokv.name" . -}}
  {{- $_ := set .Release "mokvFirstStore" (.Release.mokvFirstStore | default $name) -}}
  {{- if ne .Release.mokvFirstStore $name }}{{ $port = print "client-" (sha256sum $name | trunc 8) }}{{ end -}}
{{- end -}}
{{- $port -}}
{{- end }}

{{- define "mokv.nodeLabels" -}}
{{ include "mokv.instanceLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "mokv.labels" -}}
{{ include "mokv.instanceLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Arguments: the root context and a name suffix. */}}
{{- define "mokv.metadata" -}}
{{- $root := first . -}}
name: {{ include "mokv.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "mokv.labels" $root | nindent 2 }}
{{- end }}

{{/* The full name of the headless Service. Each pod has a name below it. */}}
{{- define "mokv.nodesDomain" -}}
{{ include "mokv.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* "true" if the Service has an address outside the cluster, or empty. */}}
{{- define "mokv.isExternal" -}}
{{- if ne (.Values.service.type | default "ClusterIP") "ClusterIP" }}true{{ end -}}
{{- end }}

{{/*
The sources that may reach the client port, as JSON, or empty for all. An external Service replaces the default, which
would block it. That is decided here, because --reuse-values keeps the default of the installed chart.
*/}}
{{- define "mokv.clientSources" -}}
{{- with .Values.networkPolicy.clients -}}
  {{- if not (and (include "mokv.isExternal" $) (eq (toJson .) `[{"podSelector":{}}]`)) }}{{ toJson . }}{{ end -}}
{{- end -}}
{{- end }}

{{/* Comma-separated host names that clients use to reach the servers. */}}
{{- define "mokv.hosts" -}}
{{- $name := include "mokv.name" . -}}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace -}}
{{- $pods := printf "*.%s-nodes.%s.svc" $name .Release.Namespace -}}
{{- $own := list $name (printf "%s.%s" $name .Release.Namespace) $service (printf "%s.%s" $service .Values.clusterDomain) $pods (print "*." (include "mokv.nodesDomain" .)) -}}
{{- concat $own .Values.certificates.hosts | join "," -}}
{{- end }}

{{- define "mokv.users" -}}
{{- prepend .Values.certificates.users "root" | uniq | join "," -}}
{{- end }}

{{/* Uses environment variables, because an older pod restarting mid-upgrade would reject unknown config keys. */}}
{{- define "mokv.memoryVariables" -}}
{{- $mebibytes := mul (regexFind "^[0-9]+" .Values.memory) (ternary 1024 1 (hasSuffix "Gi" .Values.memory)) -}}
{{- if lt $mebibytes 512 }}{{ fail "memory: a node needs at least 512Mi" }}{{ end -}}
{{- range list "history-bytes-max" "sessions-bytes-max" -}}
  {{- if and (lt $mebibytes 2048) (not (hasKey $.Values.config .)) }}
- {name: MOKV_{{ . | upper | replace "-" "_" }}, value: {{ div $mebibytes 32 }}MiB}
  {{- end -}}
{{- end -}}
{{- end }}

{{- define "mokv.config" -}}
{{- $name := include "mokv.name" . -}}
{{- $config := dict "audit-file" "stdout" -}}
{{- if .Values.backup.enabled -}}
  {{- $_ := set $config "backup-dir" (ternary "/var/lib/mokv/backups" "/var/backups/mokv" (empty .Values.backup.volume)) -}}
  {{- $_ := set $config "backup-every" .Values.backup.every -}}
  {{- $_ := set $config "backup-keep" .Values.backup.keep -}}
  {{- with .Values.backup.keepDaily }}{{ $_ := set $config "backup-keep-daily" . }}{{ end -}}
{{- end -}}
{{- $fixed := dict
  "statefulset" $name
  "start-join-addrs" (list (print (include "mokv.nodesDomain" .) ":8401"))
  "data-dir" "/var/lib/mokv/data"
  "cert-dir" "/etc/mokv/secrets"
-}}
{{- if include "mokv.tls" . -}}
  {{- $_ := set $fixed "acl-model-file" "/etc/mokv/config/model.conf" -}}
  {{- $_ := set $fixed "acl-policy-file" "/etc/mokv/config/policy.csv" -}}
{{- else -}}
  {{- $_ := set $fixed "insecure" true -}}
  {{- $_ := set $fixed "rpc-port" (include "mokv.podPort" . | int) -}}
  {{- /* An insecure node encrypts gossip only if it is given a key file. */ -}}
  {{- $_ := set $fixed "gossip-key-file" "/etc/mokv/secrets/gossip.key" -}}
  {{- /* All clients are one user, who would get only half of watches-max. This is the largest value allowed. */ -}}
  {{- $_ := set $config "watches-per-user-max" 100000 -}}
{{- end -}}
{{- $taken := concat (keys $fixed) (list "node-name" "bind-addr" "rpc-port" "advertise-addr" "metrics-addr" "metrics-port" "bootstrap" "founders" "leave-on-terminate" "non-voter" "insecure") -}}
{{- range $key, $value := .Values.config -}}
  {{- if eq $key "insecure" }}{{ fail "config.insecure: this setting is managed by the chart; set tls.enabled instead" }}{{ end -}}
  {{- if has $key $taken }}{{ fail (printf "config.%s: this setting is managed by the chart; remove it" $key) }}{{ end -}}
  {{- if eq $key "hold-version" }}{{ fail "config.hold-version: older releases would reject this key; set holdVersion instead" }}{{ end -}}
  {{- $_ := set $config $key $value -}}
{{- end -}}
{{- merge $config $fixed | toYaml -}}
{{- end }}

{{/* Settings shared by all pods. Complies with the "restricted" Pod Security Standard. */}}
{{- define "mokv.podSpec" -}}
{{- /* Service links would inject variables such as MOKV_PORT for a Service named "mokv". */ -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- with .Values.runAsUser }}
  runAsUser: {{ int . }}
  runAsGroup: {{ int . }}
  fsGroup: {{ int . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- /* Apply the default here, because --reuse-values ignores the defaults of a newer values.yaml. */}}
{{- if kindIs "map" .Values.nodeSelector }}
{{- $arch := "kubernetes.io/arch" }}
{{- $selector := omit .Values.nodeSelector $arch }}
{{- with ternary (get .Values.nodeSelector $arch) "amd64" (hasKey .Values.nodeSelector $arch) }}
{{- $_ := set $selector $arch . }}
{{- end }}
{{- with $selector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{- define "mokv.container" -}}
name: mokv
image: "{{ required "image.repository: a value is required, for example --set image.repository=registry.example.com/mokv" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "mokv.commandResources" -}}
resources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 128Mi}
{{- end }}

{{/* Lets commands in a pod act as an administrator. With TLS, the pod must mount root's Secret at /etc/mokv/root. */}}
{{- define "mokv.adminVariables" -}}
{{- if include "mokv.tls" . -}}
- {name: MOKV_CACERT, value: /etc/mokv/root/ca.crt}
- {name: MOKV_CERT, value: /etc/mokv/root/tls.crt}
- {name: MOKV_KEY, value: /etc/mokv/root/tls.key}
{{- else -}}
- {name: MOKV_INSECURE, value: "true"}
{{- end -}}
{{- end }}
