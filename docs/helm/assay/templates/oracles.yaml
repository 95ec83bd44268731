{{- include "assay.requireDistinctSecrets" .Values.oracles }}
{{- range $name, $entry := .Values.oracles }}
{{- $values := mergeOverwrite (deepCopy $.Values.pod) (deepCopy $.Values.oracle) $entry }}
{{- $oracle := dict
  "root" $
  "role" "oracle"
  "name" (printf "%s-oracle-%s" $.Release.Name $name)
  "values" $values
  "files" (list "oracle.key" "tls.pem")
  "expose" (list "ingress" "peer" "telemetry")
  "settings" (dict
    "ORACLE_KEY_FILE" "/run/assay/oracle.key"
    "TLS_FILE" "/run/assay/tls.pem"
    "INGRESS_LISTEN" (printf "0.0.0.0:%d" (int $values.ports.ingress))
    "TELEMETRY__LISTEN" (printf "0.0.0.0:%d" (int $values.ports.telemetry))
    "PEER_LISTEN" (printf "0.0.0.0:%d" (int $values.ports.peer))) }}
---
{{ include "assay.statefulSet" $oracle }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "assay.metadata" $oracle | nindent 2 }}
  annotations: {{ toJson ($values.service.annotations | default dict) }}
spec:
  {{- toYaml (omit $values.service "annotations") | nindent 2 }}
  {{- /* An oracle that is catching up needs its peers. */}}
  publishNotReadyAddresses: true
  {{- include "assay.serviceSpec" $oracle | nindent 2 }}
{{- end }}
{{- if .Values.oracles }}
---
{{ include "assay.disruptionBudget" (dict "root" . "role" "oracle") }}
{{- end }}
