# Restricts what the manager can do to PersistentVolumeClaims, regardless of its
# RBAC roles. It may create claims without an owner and increase their requested
# size, and remove the label that marks an unfinished restore. Other users are
# not affected.
#
# The policy matches the ServiceAccount by name, in any namespace and with any
# prefix or suffix. It therefore still applies when kustomize or the Operator
# Lifecycle Manager renames or moves the manager.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: spawnery-claims
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      resources: [persistentvolumeclaims, persistentvolumeclaims/*]
      operations: ["*"]
  matchConditions:
  - name: by-the-manager
    expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:[^:]*spawnery-manager[^:]*$')
  variables:
  # dyn() allows iterating over all fields, so that fields added by later
  # Kubernetes versions are protected too.
  - name: isGrowth
    expression: request.operation == 'UPDATE' && (!has(request.subResource) || request.subResource == '')
  - name: was
    expression: "variables.isGrowth ? dyn(oldObject) : dyn({'metadata': {}, 'spec': {}})"
  - name: is
    expression: "variables.isGrowth ? dyn(object) : dyn({'metadata': {}, 'spec': {}})"
  - name: wasResources
    expression: "'resources' in variables.was.spec ? variables.was.spec.resources : dyn({})"
  - name: isResources
    expression: "'resources' in variables.is.spec ? variables.is.spec.resources : dyn({})"
  - name: wasRequests
    expression: "'requests' in variables.wasResources ? variables.wasResources.requests : dyn({})"
  - name: isRequests
    expression: "'requests' in variables.isResources ? variables.isResources.requests : dyn({})"
  # True if the only change of the labels is that spawnery.cloud/restoring is removed.
  - name: endsRestore
    expression: >-
      'labels' in variables.was.metadata && 'labels' in variables.is.metadata &&
      'spawnery.cloud/restoring' in variables.was.metadata.labels && !('spawnery.cloud/restoring' in variables.is.metadata.labels) &&
      size(variables.is.metadata.labels) == size(variables.was.metadata.labels) - 1 &&
      variables.is.metadata.labels.all(k, k in variables.was.metadata.labels && variables.was.metadata.labels[k] == variables.is.metadata.labels[k])
  # The API server itself changes the first two fields on every write.
  - name: bookkeeping
    expression: "['managedFields', 'resourceVersion'] + (variables.endsRestore ? ['labels'] : [])"
  - name: changed
    expression: >-
      variables.is.metadata.filter(f, !(f in variables.bookkeeping) && !(f in variables.was.metadata && variables.was.metadata[f] == variables.is.metadata[f])).map(f, 'metadata.' + f) +
      variables.was.metadata.filter(f, !(f in variables.bookkeeping) && !(f in variables.is.metadata)).map(f, 'metadata.' + f) +
      variables.is.spec.filter(f, f != 'resources' && !(f in variables.was.spec && variables.was.spec[f] == variables.is.spec[f])).map(f, 'spec.' + f) +
      variables.was.spec.filter(f, f != 'resources' && !(f in variables.is.spec)).map(f, 'spec.' + f) +
      variables.isResources.filter(f, f != 'requests' && !(f in variables.wasResources && variables.wasResources[f] == variables.isResources[f])).map(f, 'spec.resources.' + f) +
      variables.wasResources.filter(f, f != 'requests' && !(f in variables.isResources)).map(f, 'spec.resources.' + f) +
      variables.isRequests.filter(f, f != 'storage' && !(f in variables.wasRequests && variables.wasRequests[f] == variables.isRequests[f])).map(f, 'spec.resources.requests.' + f) +
      variables.wasRequests.filter(f, !(f in variables.isRequests)).map(f, 'spec.resources.requests.' + f)
  validations:
  - expression: request.operation != 'DELETE'
    reason: Forbidden
    message: a claim holds a world, and the operator never deletes one
  - expression: "!has(request.subResource) || request.subResource == ''"
    reason: Forbidden
    message: the operator writes no status of a claim, nor anything else beside it
  - expression: request.operation != 'CREATE' || !has(object.metadata.ownerReferences)
    reason: Forbidden
    message: the operator makes no claim that has an owner, because a claim is deleted with its owner
  - expression: size(variables.changed) == 0
    reason: Forbidden
    message: the operator changes nothing of a claim but spec.resources.requests.storage and the label of an unfinished restore
    messageExpression: >-
      'the operator changes nothing of a claim but spec.resources.requests.storage and the label of an unfinished restore, and this would change ' + variables.changed.join(', ')
  - expression: >-
      !('storage' in variables.wasRequests) || !('storage' in variables.isRequests) ||
      quantity(string(variables.isRequests.storage)).compareTo(quantity(string(variables.wasRequests.storage))) >= 0
    reason: Forbidden
    message: the operator never shrinks a claim
    messageExpression: >-
      'the operator never shrinks a claim, and this would, from ' + string(variables.wasRequests.storage) + ' to ' + string(variables.isRequests.storage)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: spawnery-claims
spec:
  policyName: spawnery-claims
  # Audit also records each rejection in the API server's audit log.
  validationActions: [Deny, Audit]
