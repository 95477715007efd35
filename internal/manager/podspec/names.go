// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Names of the objects that exist once in every namespace with a Network.
const (
	// ServerServiceAccount is the identity of server pods.
	ServerServiceAccount = "spawnery-server"
	// ProxyServiceAccount is the identity of proxy pods.
	ProxyServiceAccount = "spawnery-proxy"
	// ChannelConfigMap holds the manager's address and CA for agents and proxies.
	ChannelConfigMap = "spawnery-channel"
)

// maxGroupNameLength is the API's length limit for group names.
const maxGroupNameLength = 40

const (
	// suffixAlphabet omits characters that are easy to confuse.
	suffixAlphabet = "abcdefghjkmnpqrstuvwxyz23456789"
	suffixLength   = 4
)

// IntN returns a random number in [0, n), like IntN in math/rand/v2.
type IntN func(n int) int

// EphemeralServerName returns a random name for a server of an Ephemeral group. The caller must
// retry if the name is taken.
func EphemeralServerName(group string, random IntN) string {
	return group + "-" + randomSuffix(random)
}

// PersistentServerName returns the name of the server with the given ordinal.
func PersistentServerName(group string, ordinal int32) string {
	return group + "-" + strconv.Itoa(int(ordinal))
}

// PolicyName returns the name of a ServerGroup's NetworkPolicy.
func PolicyName(group string) string { return group + "-" + string(RoleServer) }

// DataClaimName returns the name of a persistent server's default claim. A recreated server has the
// same name, so it gets the same world.
func DataClaimName(server string) string {
	return server + dataSuffix
}

const dataSuffix = "-data"

// OrdinalOfDataClaim parses a claim name into its group and ordinal, and reports whether it is the
// name of a data claim. An ordinal has no dash and no leading zero, so the result is unambiguous
// even if the group's name ends in a number.
func OrdinalOfDataClaim(claim string) (string, int32, bool) {
	server, isData := strings.CutSuffix(claim, dataSuffix)
	dash := strings.LastIndexByte(server, '-')
	if !isData || dash < 0 {
		return "", 0, false
	}
	group := server[:dash]
	ordinal, err := strconv.ParseInt(server[dash+1:], 10, 32)
	if err != nil || PersistentServerName(group, int32(ordinal)) != server {
		return "", 0, false
	}
	if len(group) > maxGroupNameLength || len(validation.IsDNS1123Label(group)) > 0 {
		return "", 0, false
	}
	return group, int32(ordinal), true
}

// ProxyPodName returns a random name for a proxy pod. The caller must retry if the name is taken.
func ProxyPodName(group string, random IntN) string {
	return group + "-proxy-" + randomSuffix(random)
}

// EphemeralServerPattern returns a placeholder such as lobby-???? for the name of a future server.
func EphemeralServerPattern(group string) string {
	return group + "-" + strings.Repeat("?", suffixLength)
}

// ProxyPodPattern returns a placeholder such as edge-proxy-???? for the name of a future proxy.
func ProxyPodPattern(group string) string {
	return group + "-proxy-" + strings.Repeat("?", suffixLength)
}

// ProxyServiceName returns the name of a ProxyGroup's Service.
func ProxyServiceName(group string) string {
	return group + "-proxy"
}

// BudgetName returns the name of a group's PodDisruptionBudget. It includes the role, because a
// ServerGroup and a ProxyGroup can have the same name.
func BudgetName(role Role, group string) string {
	return group + "-" + string(role)
}

// ForwardingSecretName returns the name of a Network's default forwarding Secret.
func ForwardingSecretName(network string) string {
	return network + "-forwarding"
}

// TicketSecretName returns the name of the Secret with a Network's ticket key.
func TicketSecretName(network string) string {
	return network + "-tickets"
}

func randomSuffix(random IntN) string {
	letters := make([]byte, suffixLength)
	for i := range letters {
		letters[i] = suffixAlphabet[random(len(suffixAlphabet))]
	}
	return string(letters)
}
