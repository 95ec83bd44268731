{{/*
The pod of any role. Its workload also has:
  files         what the Secret must contain
  settings      configuration keys, as variable names without ASSAY_ROLE_
  otherSecrets  optional: file name -> {name, key}
  objectsClaim  optional: the claim for the coordinators' large files
  services      optional: the name of the block list of a coordinator that runs services
  servicesClaim with services: the claim for Caddy's certificates
*/}}
{{- define "assay.pod" -}}
{{- $values := .values }}
{{- $image := printf "%s:%s" $values.image.repository ($values.image.tag | default .root.Chart.AppVersion) }}
{{- $management := $values.ports.management | int }}
{{- $settings := dict
  "DATA_FOLDER" "/var/lib/assay/data"
  "DEPLOYMENT_FILE" "/etc/assay/deployment.json"
  "MANAGEMENT_LISTEN" (printf "0.0.0.0:%d" $management) }}
{{- $env := dict "HOME" "/var/lib/assay" "XDG_CACHE_HOME" "/var/lib/assay/cache" }}
{{- range $key, $value := merge $settings .settings }}
{{- $_ := set $env (printf "ASSAY_%s_%s" (upper $.role) $key) $value }}
{{- end }}
{{- $scrape := dict
  "prometheus.io/scrape" "true"
  "prometheus.io/port" (toString $management)
  "prometheus.io/path" "/actuator/prometheus" -}}
metadata:
  labels:
    {{- include "assay.selector" . | nindent 4 }}
  annotations:
    {{- toYaml (mergeOverwrite $scrape $values.annotations) | nindent 4 }}
spec:
  automountServiceAccountToken: false
  {{- /* A Service named assay-oracle-one would otherwise add variables with the prefix ASSAY_ORACLE_. */}}
  enableServiceLinks: false
  {{- /* Coordinators and agents finish their answers for up to 15 minutes. */}}
  terminationGracePeriodSeconds: {{ eq .role "oracle" | ternary 60 960 }}
  {{- if $values.hostNetwork }}
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  {{- end }}
  {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "runtimeClassName" }}
  {{- with get $values $key }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "assay.selector" (omit . "name") | nindent 10 }}
  securityContext:
    {{- toYaml $values.podSecurityContext | nindent 4 }}
  initContainers:
    {{- /* A Secret's files belong to root, and Assay refuses keys that the group can read. */}}
    - name: keys
      image: {{ $image | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      command:
        - /bin/sh
        - -euc
        - |
          for file in {{ .role }}.json deployment.json {{ join " " .files }}; do
            [ -f "/etc/assay/$file" ] || { echo "The Secret {{ $values.secret }} has no $file." >&2; exit 1; }
          done
          umask 077
          rm -f /run/assay/*
          cp -L /etc/assay/* /run/assay/
          mkdir -p /var/lib/assay/data
          {{- if eq .role "coordinator" }}
          ln -sf /run/assay/coordinator-tls.pem /etc/assay/network.json /var/lib/assay/data/
          [ ! -f /etc/assay/team-network.json ] || ln -sf /etc/assay/team-network.json /var/lib/assay/
          {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        {{- toYaml $values.securityContext | nindent 8 }}
      resources:
        requests: {cpu: 10m, memory: 16Mi}
        limits: {memory: 64Mi}
      volumeMounts:
        - {name: secret, mountPath: /etc/assay, readOnly: true}
        - {name: keys, mountPath: /run/assay}
        - {name: data, mountPath: /var/lib/assay}
    {{- if .services }}
    - name: caddy
      image: {{ $values.services.caddyImage | quote }}
      command: [cp, /usr/bin/caddy, /opt/caddy/caddy]
      securityContext:
        {{- toYaml $values.securityContext | nindent 8 }}
      resources:
        requests: {cpu: 10m, memory: 16Mi}
        limits: {memory: 128Mi}
      volumeMounts:
        - {name: caddy, mountPath: /opt/caddy}
    {{- end }}
  containers:
    - name: {{ .role }}
      image: {{ $image | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      args: [{{ .role }}, up, --config, /etc/assay/{{ .role }}.json]
      env:
        {{- range $name, $value := mergeOverwrite $env $values.env }}
        - name: {{ $name }}
          value: {{ $value | quote }}
        {{- end }}
        {{- if and (eq .role "coordinator") (not (hasKey $env "ASSAY_COORDINATOR_REPLICA_HOST")) }}
        - name: ASSAY_COORDINATOR_REPLICA_HOST
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- end }}
      ports:
        {{- range $name, $port := $values.ports }}
        - {name: {{ $name }}, containerPort: {{ int $port }}}
        {{- end }}
      {{- range $probe, $group := dict "startupProbe" "liveness" "livenessProbe" "liveness" "readinessProbe" "readiness" }}
      {{ $probe }}:
        httpGet: {path: /actuator/health/{{ $group }}, port: management}
        {{- toYaml (get $values $probe) | nindent 8 }}
      {{- end }}
      {{- if eq .role "coordinator" }}
      {{- /* Requests still arrive until the Services have dropped the pod. */}}
      lifecycle:
        preStop:
          sleep: {seconds: 5}
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        {{- toYaml $values.securityContext | nindent 8 }}
      resources:
        {{- toYaml $values.resources | nindent 8 }}
      volumeMounts:
        - {name: secret, mountPath: /etc/assay, readOnly: true}
        - {name: keys, mountPath: /run/assay, readOnly: true}
        - {name: data, mountPath: /var/lib/assay}
        - {name: tmp, mountPath: /tmp}
        {{- if .objectsClaim }}
        - {name: objects, mountPath: /var/lib/assay-objects}
        {{- end }}
        {{- if .services }}
        - {name: caddy, mountPath: /opt/caddy, readOnly: true}
        - {name: blocked, mountPath: /etc/assay-services, readOnly: true}
        - {name: certificates, mountPath: /var/lib/assay-services}
        {{- end }}
  volumes:
    - name: secret
      projected:
        defaultMode: 288 # 0440
        sources:
          - secret:
              name: {{ $values.secret | quote }}
          {{- range $file, $source := .otherSecrets }}
          - secret:
              name: {{ $source.name | quote }}
              items: [{key: {{ $source.key | quote }}, path: {{ $file }}}]
          {{- end }}
    - {name: keys, emptyDir: {medium: Memory}}
    - {name: tmp, emptyDir: {}}
    {{- if .services }}
    - {name: caddy, emptyDir: {}}
    - {name: blocked, configMap: {name: {{ quote .services }}}}
    - {name: certificates, persistentVolumeClaim: {claimName: {{ quote .servicesClaim }}}}
    {{- end }}
    {{- if not $values.persistence }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- with .objectsClaim }}
    - {name: objects, persistentVolumeClaim: {claimName: {{ quote . }}}}
    {{- end }}
{{- end }}
