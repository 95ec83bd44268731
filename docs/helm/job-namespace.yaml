# The namespace and permissions for agents that run jobs as pods. See ../provide/pods.md.
apiVersion: v1
kind: Namespace
metadata:
  name: assay-jobs
  labels:
    # A job's inputs and disk are hostPath volumes, which only this level allows.
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: assay-agent, namespace: assay-jobs}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: assay-agent
  namespace: assay-jobs
  annotations: {kubernetes.io/service-account.name: assay-agent}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: assay-agent, namespace: assay-jobs}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, delete]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: assay-agent, namespace: assay-jobs}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: assay-agent}
subjects: [{kind: ServiceAccount, name: assay-agent, namespace: assay-jobs}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: assay-agent}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: assay-agent}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: assay-agent}
subjects: [{kind: ServiceAccount, name: assay-agent, namespace: assay-jobs}]
