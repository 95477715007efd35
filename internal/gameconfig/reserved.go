// SPDX-License-Identifier: Apache-2.0

package gameconfig

// ReservedKey is a setting that the operator manages and that a user cannot set.
type ReservedKey struct {
	// Name is the setting's name. A trailing * matches any suffix.
	Name string
	// Hint names the field that the user should set instead, or explains why there is no such
	// field.
	Hint string
}

// ReservedProperties returns the keys that spec.server.properties must not set.
func ReservedProperties() []ReservedKey {
	return []ReservedKey{
		{"server-port", "use spec.server.port"},
		{"server-ip", "the game listens on the pod's address"},
		{"online-mode", "use the Network's onlineMode, and spec.server.authentication"},
		{"max-players", "use spec.maxPlayers"},
		{"enable-status", "the agent needs this setting to count players"},
		{"prevent-proxy-connections", "players come through proxies"},
		{"accepts-transfers", "players come through proxies"},
		{"network-compression-threshold", "proxies and servers must use the same value"},
		{"management-server-*", "the agent uses the management server; to turn that server off, set spec.server.managementServer to Disabled"},
	}
}

// ReservedVariables returns the names that spec.env and spec.envFrom must not set, because some images
// let these variables override the prepared files. The CRD enforces the list for spec.env. The tests
// compare it with the CRD, with the image itzg/minecraft-server and with the manual.
func ReservedVariables() []ReservedKey {
	return []ReservedKey{
		{"SPAWNERY_*", "these names are reserved for the operator"},
		{"EULA", "use spec.server.acceptEula"},
		{"SERVER_PORT", "use spec.server.port"},
		{"SERVER_IP", "the game listens on the pod's address"},
		{"ONLINE_MODE", "use the Network's onlineMode, and spec.server.authentication"},
		{"MAX_PLAYERS", "use spec.maxPlayers"},
		{"ENABLE_STATUS", "the agent needs this setting to count players"},
		{"PREVENT_PROXY_CONNECTIONS", "players come through proxies"},
		{"ACCEPTS_TRANSFERS", "players come through proxies"},
		{"NETWORK_COMPRESSION_THRESHOLD", "proxies and servers must use the same value"},
		{"MANAGEMENT_SERVER_*", "the agent uses the management server; to turn that server off, set spec.server.managementServer to Disabled"},
		{"STOP_DURATION", "use spec.terminationGracePeriodSeconds"},
		{"ENABLE_AUTOPAUSE", "a paused game does not respond; to stop idle servers, use spec.sleep, or scaling.minReplicas in an Ephemeral group"},
		{"ENABLE_AUTOSTOP", "servers are stopped by the operator; to stop idle servers, use spec.sleep, or spec.scaling in an Ephemeral group"},
		{"PAPER_VELOCITY_SECRET", "use the Network's forwardingSecretRef"},
	}
}

// reservedPaperKeys returns the reserved keys of each of Paper's files.
func reservedPaperKeys() map[string][]ReservedKey {
	const forwarding, throttle = "use spec.server.forwarding", "all players come from the proxies' addresses, so a limit per address would block them"
	return map[string][]ReservedKey{
		paperGlobalPath: {
			{"proxies.velocity.enabled", forwarding},
			{"proxies.velocity.online-mode", "use the Network's onlineMode"},
			{paperSecret, "use the Network's forwardingSecretRef"},
			{"proxies.proxy-protocol", "the proxies do not send the PROXY protocol to servers"},
			{paperBungeeCord, forwarding},
			{paperThrottle, throttle},
		},
		spigotPath: {{"settings.bungeecord", forwarding}},
		bukkitPath: {{"settings.connection-throttle", throttle}},
	}
}

// reservedFabricKeys returns the reserved keys of FabricProxy-Lite's file. They apply only with
// forwarding.
func reservedFabricKeys() []ReservedKey {
	return []ReservedKey{{fabricSecret, "use the Network's forwardingSecretRef"}}
}

const anyValue = "*"

// replaceable lists the values of reserved keys that an overlay may contain without an error. The
// operator replaces them with its own values, if it has any. They are the game's defaults
// (PaperMC/docs 9bca0c0), and the secrets and proxy settings of a file that was copied from another
// server.
var replaceable = map[string][]string{
	"server-port":                             {"25565"},
	"server-ip":                               {"0.0.0.0"},
	"online-mode":                             {"true", "false"},
	"max-players":                             {"20"},
	"management-server-allowed-origins":       {""},
	"management-server-enabled":               {"false"},
	"management-server-host":                  {"localhost"},
	"management-server-port":                  {"0"},
	"management-server-secret":                {anyValue},
	"management-server-tls-enabled":           {"true"},
	"management-server-tls-keystore":          {""},
	"management-server-tls-keystore-password": {""},
	"proxies.velocity.enabled":                {"false"},
	// Both values are accepted, because the default differs between versions of Paper.
	"proxies.velocity.online-mode": {"true", "false"},
	paperSecret:                    {anyValue},
	"settings.bungeecord":          {anyValue},
	"settings.connection-throttle": {anyValue},
	paperBungeeCord:                {anyValue},
	paperThrottle:                  {anyValue},
	fabricSecret:                   {anyValue},
}
