// SPDX-License-Identifier: Apache-2.0

package gameconfig

// Refusal names a setting that an owner cannot make because the operator
// makes it, and what to do instead.
type Refusal struct {
	// Name of the setting. A trailing * stands for any ending.
	Name string
	// Instead is the field to use, or why there is none.
	Instead string
}

// RefusedProperties are the keys that spec.server.properties must not name.
func RefusedProperties() []Refusal {
	return []Refusal{
		{"server-port", "use spec.server.port"},
		{"server-ip", "the game listens on the pod's address"},
		{"online-mode", "use onlineMode of the Network; proxies authenticate players"},
		{"max-players", "use spec.maxPlayers"},
		{"enable-status", "players are counted by it"},
		{"prevent-proxy-connections", "players come through proxies"},
		{"accepts-transfers", "players come through proxies"},
		{"network-compression-threshold", "proxies and servers share one"},
		{"management-server-*", "the agent uses it; spec.server.managementServer turns it off"},
	}
}

// refusedByPaperFile are the operator's keys in each of Paper's files.
func refusedByPaperFile() map[string][]Refusal {
	return map[string][]Refusal{
		paperGlobalPath: {
			{"proxies.velocity.enabled", "use spec.server.forwarding"},
			{"proxies.velocity.online-mode", "use onlineMode of the Network"},
			{paperSecret, "use forwardingSecretRef of the Network"},
			{"proxies.proxy-protocol", "the proxies do not speak it to servers"},
		},
		spigotPath: {{"settings.bungeecord", "use spec.server.forwarding"}},
		bukkitPath: {{"settings.connection-throttle", "all players come from the proxies' addresses"}},
	}
}

// refusedFabricProxy is the same for the file of Fabric's mod, where it takes
// forwarding.
func refusedFabricProxy() []Refusal {
	return []Refusal{{fabricSecret, "use forwardingSecretRef of the Network"}}
}

const anyValue = "*"

// replaceable are the values of the operator's keys that are no conflict in an
// overlay: the game's defaults (PaperMC/docs 9bca0c0), and the secrets and
// proxy settings of the place that a file comes from.
var replaceable = map[string][]string{
	"server-port":                             {"25565"},
	"server-ip":                               {"0.0.0.0"},
	"online-mode":                             {"true"},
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
	// Each was the default of some versions of Paper.
	"proxies.velocity.online-mode": {"true", "false"},
	paperSecret:                    {anyValue},
	"settings.bungeecord":          {anyValue},
	"settings.connection-throttle": {anyValue},
	fabricSecret:                   {anyValue},
}

// RefusedVariables are the names that spec.env must not contain: images which
// render their own files would let them win over what prepare wrote.
func RefusedVariables() []Refusal {
	return []Refusal{
		{"SPAWNERY_*", "these names are the operator's"},
		{"EULA", "use spec.server.acceptEula"},
		{"SERVER_PORT", "use spec.server.port"},
		{"SERVER_IP", "the game listens on the pod's address"},
		{"ONLINE_MODE", "use onlineMode of the Network; proxies authenticate players"},
		{"MAX_PLAYERS", "use spec.maxPlayers"},
		{"ENABLE_STATUS", "players are counted by it"},
		{"PREVENT_PROXY_CONNECTIONS", "players come through proxies"},
		{"ACCEPTS_TRANSFERS", "players come through proxies"},
		{"NETWORK_COMPRESSION_THRESHOLD", "proxies and servers share one"},
		{"MANAGEMENT_SERVER_*", "the agent uses it; spec.server.managementServer turns it off"},
		{"STOP_DURATION", "use spec.terminationGracePeriodSeconds"},
		{"ENABLE_AUTOPAUSE", "a paused process answers nobody; use scaling.minReplicas"},
		{"ENABLE_AUTOSTOP", "servers are stopped by the operator; use scaling"},
		{"PAPER_VELOCITY_SECRET", "use forwardingSecretRef of the Network"},
	}
}
