#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# Deletes all groups and ExternalServers, and waits until their Servers and pods are
# gone. `make undeploy` and `make uninstall` run it first, because only a running
# manager removes a Server's finalizer. It never deletes a claim.
#
#   KUBECTL=kubectl     the command to use
#   DRAIN_TIMEOUT=900   how many seconds to wait
#   SKIP_DRAIN=1        remove the finalizers instead of waiting for the manager
set -euo pipefail

read -ra kubectl <<<"${KUBECTL:-kubectl}"
timeout=${DRAIN_TIMEOUT:-900}
# A new manager needs less time than this to take the lease and start the drains.
response_timeout=60

fail() {
	printf '%s\n' "$@" 'The operator and the CRDs were not removed. See docs/operations/uninstall.md.' >&2
	exit 1
}

[[ $timeout =~ ^[1-9][0-9]*$ ]] || fail "DRAIN_TIMEOUT must be a positive number of seconds, not '$timeout'."

# servers prints the namespace, name and phase of each Server.
servers() {
	"${kubectl[@]}" get servers.spawnery.cloud --all-namespaces \
		-o jsonpath='{range .items[*]}{.metadata.namespace} {.metadata.name} {.status.phase}{"\n"}{end}'
}

# pods prints the namespace and name of each server pod and proxy pod. A label
# alone does not prove that the operator created a pod, so its owners count too.
pods() {
	"${kubectl[@]}" get pods --all-namespaces -l spawnery.cloud/managed-by=spawnery-operator \
		-o jsonpath='{range .items[*]}{.metadata.namespace} {.metadata.name} {range .metadata.ownerReferences[*]}{.apiVersion}:{.name} {end}{"\n"}{end}' |
		awk '/ spawnery\.cloud\/| v1:spawnery-channel / {print $1, $2}'
}

remove_finalizers() {
	local namespace name
	while read -r namespace name _; do
		# The Server may have gone meanwhile. If it has not, the next round tries again.
		"${kubectl[@]}" patch servers.spawnery.cloud "$name" -n "$namespace" --type merge -p '{"metadata":{"finalizers":null}}' || true
	done
}

wait_for_servers() {
	local left shown='' started=$SECONDS
	while true; do
		left=$(servers)
		[[ -n $left ]] || return 0
		if [[ $left != "$shown" ]]; then printf 'Waiting for these Servers:\n%s\n' "$left"; fi
		shown=$left
		if [[ ${SKIP_DRAIN:-} == 1 ]]; then
			remove_finalizers <<<"$left"
		elif ((SECONDS - started >= response_timeout || SECONDS >= timeout)) && grep -qvE ' (Draining|Terminating|Failed)$' <<<"$left"; then
			fail 'No manager is draining these Servers:' "$left" \
				'Start the manager and repeat the command, or add SKIP_DRAIN=1 to disconnect the players.'
		fi
		if ((SECONDS >= timeout)); then
			fail "These Servers still exist after $timeout seconds:" "$left" \
				'If the manager runs, repeat the command to wait longer. Otherwise add SKIP_DRAIN=1 to disconnect the players.'
		fi
		sleep 1
	done
}

# delete_pods also deletes the pods that outlive a Server whose finalizer was removed.
delete_pods() {
	local left namespace name
	left=$(pods)
	[[ -n $left ]] || return 0
	while read -r namespace name; do
		"${kubectl[@]}" delete pod "$name" -n "$namespace" --ignore-not-found --wait=false
	done <<<"$left"
	echo 'Waiting for the pods to stop.'
	while true; do
		left=$(pods)
		[[ -n $left ]] || return 0
		if ((SECONDS >= timeout)); then
			fail "These pods still exist after $timeout seconds:" "$left" \
				'Repeat the command to wait longer. If their node is permanently gone, first delete them with --force --grace-period=0.'
		fi
		sleep 1
	done
}

# An earlier run may have removed some of the CRDs.
installed=$("${kubectl[@]}" get crd {servergroups,proxygroups,externalservers,servers}.spawnery.cloud --ignore-not-found -o name)
for kind in {servergroups,proxygroups,externalservers,servers}.spawnery.cloud; do
	if [[ $installed == *"/$kind"* ]]; then "${kubectl[@]}" delete "$kind" --all --all-namespaces --wait=false; fi
done
if [[ $installed == */servers.spawnery.cloud* ]]; then wait_for_servers; fi
delete_pods
