{{/*
The templates below take a workload: a dict with root, role, name (of its objects) and values (merged).
*/}}

{{- define "assay.selector" -}}
app.kubernetes.io/name: assay
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .role }}
{{- with .name }}
assay.network/workload: {{ . }}
{{- end }}
{{- end }}

{{- define "assay.labels" -}}
{{ include "assay.selector" . }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ .root.Chart.Name }}-{{ .root.Chart.Version }}
{{- end }}

{{- define "assay.metadata" -}}
{{- if gt (len .name) 52 }}
{{- fail (printf "The name %s is longer than 52 characters. Shorten the release's or the entry's name." .name) }}
{{- end -}}
name: {{ .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "assay.labels" . | nindent 2 }}
{{- end }}

{{/* Two processes with one key can sign contradictions, which costs the stake. */}}
{{- define "assay.requireDistinctSecrets" -}}
{{- $owners := dict }}
{{- range $name, $entry := . }}
{{- if hasKey $owners $entry.secret }}
{{- fail (printf "%s and %s both use the Secret %s. Each needs its own keys." (get $owners $entry.secret) $name $entry.secret) }}
{{- end }}
{{- $_ := set $owners $entry.secret $name }}
{{- end }}
{{- end }}

{{/* Adds to a role's size what its traffic needs, by the formulas of docs/operate/maintenance.md. */}}
{{- define "assay.size" -}}
{{- $disk := .values.persistence }}
{{- if not $disk.requestsPerS }}{{ $disk.size }}
{{- else if not (hasSuffix "Gi" $disk.size) }}{{ fail "With persistence.requestsPerS, give persistence.size in Gi." }}
{{- else }}
{{- $each := ternary (addf 0.09 (mulf 0.0004 $disk.promptKb)) (addf 0.4 (mulf 0.011 $disk.promptKb)) (eq .role "oracle") }}
{{- printf "%dGi" (add (trimSuffix "Gi" $disk.size | int) (mulf $disk.requestsPerS $each | ceil | int)) }}
{{- end }}
{{- end }}

{{- define "assay.claim" -}}
accessModes: [{{ .accessMode | default "ReadWriteOnce" }}]
{{- if hasKey . "storageClass" }}
storageClassName: {{ .storageClass | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .size }}
{{- end }}

{{/* Takes a workload, and the names of its ports in `expose`. */}}
{{- define "assay.serviceSpec" -}}
selector:
  {{- include "assay.selector" . | nindent 2 }}
ports:
  {{- range .expose }}
  - name: {{ . }}
    port: {{ get $.values.ports . | int }}
    targetPort: {{ . }}
  {{- end }}
{{- end }}

{{/* One replica with its own volume. A StatefulSet never starts a pod before its predecessor has ended. */}}
{{- define "assay.statefulSet" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "assay.metadata" . | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ .name }}
  {{- /* With OrderedReady, a pod that is not ready would block the upgrade that repairs it. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "assay.selector" . | nindent 6 }}
  template:
    {{- include "assay.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "assay.claim" (merge (dict "size" (include "assay.size" .)) .values.persistence) | nindent 8 }}
{{- end }}

{{- define "assay.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "assay.metadata" (dict "root" .root "role" .role "name" (printf "%s-%s" .root.Release.Name .role)) | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "assay.selector" . | nindent 6 }}
{{- end }}
