{{- /* Rejects values that are valid one by one, but unsafe or contradictory together. Renders nothing. */ -}}
{{- $name := include "mokv.name" . -}}
{{- $tls := include "mokv.tls" . | eq "true" -}}

{{- /* `lookup` finds nothing in `helm template`. The claim template in statefulset.yaml covers that case. */ -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- $hasTls := dig "metadata" "annotations" "mokv/created-without-tls" "" (first .spec.volumeClaimTemplates) | empty -}}
  {{- if ne $tls $hasTls -}}
    {{- fail (printf "tls.enabled: cannot be changed on an installed release, because pods with and without TLS would split the cluster; set tls.enabled=%t, or uninstall the release and install it again, which keeps the data" $hasTls) -}}
  {{- end -}}
{{- end -}}

{{- if not $tls -}}
  {{- $risk := "without TLS, anyone who can reach the port is an administrator" -}}
  {{- if not .Values.networkPolicy.enabled -}}
    {{- fail (printf "networkPolicy.enabled: %s; set it to true, or set tls.enabled=true" $risk) -}}
  {{- end -}}
  {{- $admitsAll := empty .Values.networkPolicy.clients -}}
  {{- range .Values.networkPolicy.clients -}}
    {{- $selectors := list (.namespaceSelector | default dict) (.podSelector | default dict) -}}
    {{- /* Kubernetes drops unknown fields, which would leave a selector that matches everything. */ -}}
    {{- $unknown := keys (omit . "namespaceSelector" "podSelector" "ipBlock") -}}
    {{- range $selectors }}{{ $unknown = concat $unknown (keys (omit . "matchLabels" "matchExpressions")) }}{{ end -}}
    {{- with $unknown -}}
      {{- fail (printf "networkPolicy.clients: unknown field %q would be ignored; use the form {podSelector: {matchLabels: {app: NAME}}}" (first (sortAlpha .))) -}}
    {{- end -}}
    {{- $isNarrowed := false -}}
    {{- range $selectors }}{{ if or .matchLabels .matchExpressions }}{{ $isNarrowed = true }}{{ end }}{{ end -}}
    {{- $block := .ipBlock | default dict -}}
    {{- $allPods := and (kindIs "map" .namespaceSelector) (not $isNarrowed) -}}
    {{- $allAddresses := and (hasSuffix "/0" (toString $block.cidr)) (not $block.except) -}}
    {{- $admitsAll = or $admitsAll $allPods $allAddresses -}}
  {{- end -}}
  {{- if $admitsAll -}}
    {{- fail (printf "networkPolicy.clients: admits everyone, but %s; select only the clients' pods, namespaces or addresses" $risk) -}}
  {{- end -}}
  {{- /* Kubernetes may give outside traffic the address of the pod's machine, which every NetworkPolicy admits. */ -}}
  {{- if include "mokv.isExternal" . -}}
    {{- fail (printf "service.type: a %s can bypass the NetworkPolicy, and %s; use ClusterIP, or set tls.enabled=true" .Values.service.type $risk) -}}
  {{- end -}}
  {{- if get .Values.config "insecure-gossip" -}}
    {{- fail "config.insecure-gossip: gossip must stay encrypted without TLS, or any node could join; remove it" -}}
  {{- end -}}

  {{- /* Ignoring these would suggest protection that does not exist. The default policy has only rules for root. */ -}}
  {{- $needsTls := dict
    "certificates.issuedBy" (eq (toString .Values.certificates.issuedBy) "cert-manager")
    "certificates.hosts" .Values.certificates.hosts
    "certificates.users" .Values.certificates.users
    "policy" (regexReplaceAll "(?m)^(p, root,|#).*$" (.Values.policy | default "") "" | trim)
  -}}
  {{- range $key, $_ := .Values.config -}}
    {{- $_ := set $needsTls (print "config." $key) (regexMatch "^(acl-|client-auth$|((server|peer)-)?tls-)" $key) -}}
  {{- end -}}
  {{- range $key, $isSet := $needsTls -}}
    {{- if $isSet -}}
      {{- fail (printf "%s: without TLS there are no certificates, users or access rules; remove it, or set tls.enabled=true" $key) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- /* Kubernetes would silently replace a volume named data with the claim. */ -}}
{{- range .Values.extraVolumes -}}
  {{- if has .name (list "data" "config" "root" "secrets" "backups") -}}
    {{- fail (printf "extraVolumes: the name %s is used by the chart; choose another" .name) -}}
  {{- end -}}
{{- end -}}
{{- range .Values.extraContainers -}}
  {{- if eq .name "mokv" }}{{ fail "extraContainers: the name mokv is used by the chart; choose another" }}{{ end -}}
{{- end -}}
