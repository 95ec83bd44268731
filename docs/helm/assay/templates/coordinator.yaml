{{- if .Values.coordinator.secret }}
{{- $values := mergeOverwrite (deepCopy .Values.pod) .Values.coordinator }}
{{- $name := printf "%s-coordinator" .Release.Name }}
{{- $database := $values.database }}
{{- $_ := required "Set coordinator.database.url to your PostgreSQL, as jdbc:postgresql://HOST/NAME." $database.url }}
{{- $_ = required "Set coordinator.database.passwordSecret.name to the Secret with the database password." $database.passwordSecret.name }}
{{- $coordinator := dict
  "root" .
  "role" "coordinator"
  "name" $name
  "values" $values
  "files" (list "coordinator.key" "coordinator-tls.pem" "network.json")
  "otherSecrets" (dict "database-password" $database.passwordSecret)
  "settings" (dict
    "KEY_FILE" "/run/assay/coordinator.key"
    "HTTP_HOST" "0.0.0.0"
    "HTTP_PORT" (int $values.ports.http)
    "GRPC_HOST" "0.0.0.0"
    "GRPC_PORT" (int $values.ports.grpc)
    "DATABASE_URL" $database.url
    "DATABASE_USER" $database.user
    "DATABASE_PASSWORD_FILE" "/run/assay/database-password") }}
{{- /* The access modes of the claims that the chart creates. */}}
{{- $modes := list }}
{{- $s3 := $values.objects.s3 }}
{{- if $s3.endpoint }}
{{- $_ = required "Set coordinator.objects.s3.keySecret.name to the Secret with the bucket's key." $s3.keySecret.name }}
{{- $_ = set $coordinator.otherSecrets "s3-secret" $s3.keySecret }}
{{- $_ = merge $coordinator.settings (dict
  "OBJECTS__S3_ENDPOINT" $s3.endpoint
  "OBJECTS__S3_BUCKET" (required "Set coordinator.objects.s3.bucket." $s3.bucket)
  "OBJECTS__S3_REGION" $s3.region
  "OBJECTS__S3_KEY_ID" (required "Set coordinator.objects.s3.keyId." $s3.keyId)
  "OBJECTS__S3_SECRET_FILE" "/run/assay/s3-secret") }}
{{- else }}
{{- $_ = set $coordinator "objectsClaim" ($values.objects.existingClaim | default $name) }}
{{- $_ = set $coordinator.settings "OBJECTS__FOLDER" "/var/lib/assay-objects/objects" }}
{{- if not $values.objects.existingClaim }}
{{- $modes = append $modes $values.objects.persistence.accessMode }}
{{- end }}
{{- end }}
{{- $agentPorts := list "grpc" }}
{{- if $values.services.domain }}
{{- if not $values.services.existingClaim }}
{{- $mode := $values.services.persistence.accessMode | default "ReadWriteOnce" }}
{{- if and (gt (int $values.replicas) 1) (ne $mode "ReadWriteMany") }}
{{- fail "Replicas share the services' certificates. Set coordinator.services.persistence.accessMode to ReadWriteMany. An installed claim cannot change its mode, so then name another in coordinator.services.existingClaim." }}
{{- end }}
{{- $modes = append $modes $mode }}
{{- end }}
{{- $_ = merge $values.ports (dict "relay" 8482 "services-https" 8443 "services-http" 8080) }}
{{- $agentPorts = append $agentPorts "relay" }}
{{- $_ = set $coordinator "services" (printf "%s-services" .Release.Name) }}
{{- $_ = set $coordinator "servicesClaim" ($values.services.existingClaim | default $coordinator.services) }}
{{- /* The storage folder is where earlier charts, which kept the whole data folder in this claim, left it. */}}
{{- $_ = merge $coordinator.settings (dict
  "SERVICES__STORAGE_FOLDER" "/var/lib/assay-services/data/services/caddy"
  "SERVICES__DOMAIN" $values.services.domain
  "SERVICES__RELAY_PORT" (int $values.ports.relay)
  "SERVICES__HTTPS_PORT" (int (get $values.ports "services-https"))
  "SERVICES__HTTP_PORT" (int (get $values.ports "services-http"))
  "SERVICES__PUBLIC_PORT" 443
  "SERVICES__CADDY" "/opt/caddy/caddy"
  "SERVICES__BLOCK_FILE" "/etc/assay-services/blocked.txt") }}
{{- end }}
{{- /* Two pods can share a ReadWriteOnce claim only on one node, so a new pod joins the old one. */}}
{{- $oneNode := has "ReadWriteOnce" $modes }}
{{- if $oneNode }}
{{- $selector := dict "matchLabels" (include "assay.selector" $coordinator | fromYaml) }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $terms := append (dig "podAffinity" $required list $values.affinity) (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector) }}
{{- $_ = set $values "affinity" (mergeOverwrite (deepCopy $values.affinity) (dict "podAffinity" (dict $required $terms))) }}
{{- end }}
{{- /* Coordinators up to 0.6.0 cannot run beside this release. */}}
{{- $installed := lookup "apps/v1" "Deployment" .Release.Namespace $name | dig "metadata" "labels" "helm.sh/chart" "" }}
{{- $strategy := dict "type" "RollingUpdate" "rollingUpdate" (dict "maxUnavailable" 0 "maxSurge" 1) }}
{{- if or (regexMatch "^assay-0\\.[0-6]\\." $installed) (has "ReadWriteOncePod" $modes) (and $oneNode $values.hostNetwork) }}
{{- $strategy = dict "type" "Recreate" }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "assay.metadata" $coordinator | nindent 2 }}
spec:
  replicas: {{ int $values.replicas }}
  strategy: {{ $values.strategy | default $strategy | toJson }}
  {{- /* Agents connect to a new pod before an old one stops. */}}
  minReadySeconds: 15
  progressDeadlineSeconds: {{ mul $values.startupProbe.periodSeconds $values.startupProbe.failureThreshold | add 600 }}
  selector:
    matchLabels:
      {{- include "assay.selector" $coordinator | nindent 6 }}
  template:
    {{- include "assay.pod" $coordinator | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "assay.metadata" $coordinator | nindent 2 }}
spec:
  {{- include "assay.serviceSpec" (set $coordinator "expose" (list "http")) | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "assay.metadata" (dict "root" . "role" "coordinator" "name" (printf "%s-grpc" $name)) | nindent 2 }}
  annotations: {{ toJson ($values.service.annotations | default dict) }}
spec:
  {{- toYaml (omit $values.service "annotations") | nindent 2 }}
  {{- include "assay.serviceSpec" (set $coordinator "expose" $agentPorts) | nindent 2 }}
---
{{ include "assay.disruptionBudget" (dict "root" . "role" "coordinator") }}
{{- if not (or $s3.endpoint $values.objects.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "assay.metadata" $coordinator | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "assay.claim" $values.objects.persistence | nindent 2 }}
{{- end }}
{{- if $coordinator.services }}
{{- $own := dict "root" . "role" "coordinator" "name" $coordinator.services }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "assay.metadata" $own | nindent 2 }}
  annotations: {{ toJson ($values.services.service.annotations | default dict) }}
spec:
  {{- toYaml (omit $values.services.service "annotations") | nindent 2 }}
  selector:
    {{- include "assay.selector" $coordinator | nindent 4 }}
  ports:
    - {name: https, port: 443, targetPort: services-https}
    - {name: http, port: 80, targetPort: services-http}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "assay.metadata" $own | nindent 2 }}
data:
  blocked.txt: {{ join "\n" $values.services.blocked | quote }}
{{- if not $values.services.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "assay.metadata" $own | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "assay.claim" $values.services.persistence | nindent 2 }}
{{- end }}
{{- end }}
{{- with $values.ingress }}
{{- if .host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "assay.metadata" $coordinator | nindent 2 }}
  annotations: {{ toJson .annotations }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls:
    - hosts: [{{ quote .host }}]
      secretName: {{ quote .tlsSecret }}
  {{- end }}
  rules:
    - host: {{ quote .host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: {{ $name }}, port: {name: http}}
{{- end }}
{{- end }}
{{- end }}
