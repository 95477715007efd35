// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

func withPort(port int, variables string) string {
	return service(fmt.Sprintf(`ports: ["25565:25565", "%d:%[1]d"], volumes: [./w:/data], environment: {%s}`, port, variables))
}

func TestRCONIsNotPublishedWithoutTheFlag(t *testing.T) {
	cases := map[string]testCase{
		"RCON":                        {input: withPort(25575, `VERSION: "26.3"`)},
		"RCON on a node port":         {input: withPort(25575, ""), options: nodePort},
		"RCON on another port":        {input: withPort(28016, "RCON_PORT: 28016")},
		"RCON behind a map's port":    {input: service(`ports: ["25565:25565", "8123:25575"]`)},
		"RCON on a map's port":        {input: withPort(8123, "RCON_PORT: 8123")},
		"RCON in the properties":      {input: withPort(8100, ""), files: map[string]string{"w/server.properties": "rcon.port=8100"}},
		"RCON in a range":             {input: service(`ports: ["25565-25575:25565-25575"]`)},
		"RCON of a world that sleeps": {input: withPort(25575, `ENABLE_AUTOSTOP: "true"`)},
		"the management protocol":     {input: withPort(25585, "")},
		"JMX":                         {input: withPort(7091, `ENABLE_JMX: "true"`)},
		"SSH":                         {input: withPort(2222, `ENABLE_SSH: "true"`)},
		"the WebSocket console":       {input: withPort(80, `WEBSOCKET_CONSOLE: "true"`)},
		"RCON web admin":              {input: withPort(4326, "")},
		"a debugger on a map's port":  {input: withPort(8100, `JVM_OPTS: "-agentlib:jdwp=address=*:8100"`)},
	}
	for name, c := range cases {
		c.want = []string{"!Anywhere", "is not published", "--allow-wider-access", "  service:\n    ports:"}
		cases[name] = c
	}
	expectConverted(t, cases)
}

func TestPortsForPlayersAreStillPublished(t *testing.T) {
	expectConverted(t, map[string]testCase{
		"a web map": {input: withPort(8123, ""), want: []string{"port: 8123, from: Anywhere", "!WARNINGS"}},
		"Bedrock after RCON, in the only Service": {
			input: service(`ports: ["25565:25565", "25575:25575", "19132:19132/udp"], environment: {ENABLE_AUTOSTOP: "true"}`),
			want:  []string{"type: LoadBalancer\n    ports:\n    - {name: udp-19132}\n  ", "!- {name: tcp-25575}", "port: 25575}"},
		},
		"RCON with the flag": {
			input: withPort(25575, ""), options: accepting(setup.Opens), want: []string{"port: 25575, from: Anywhere", "MORE CLIENTS CAN REACH THE SERVER: port 25575"},
		},
	})
}

func TestAPublicServiceOfTheClusterNeedsTheFlagForRCON(t *testing.T) {
	public := func(game, fields string, port int) string {
		return deployment(game, "") + object("Service", "s", fmt.Sprintf("spec: {%s, selector: {app: mc}, ports: [{port: %d}]}", fields, port))
	}
	refusal := []string{"the Service s", "--allow-wider-access"}
	expectRefused(t, map[string]testCase{
		"a load balancer":     {input: public("", "type: LoadBalancer", 25575), want: refusal},
		"a node port for JMX": {input: public("", "type: NodePort", 7091), want: refusal},
		"an external address": {input: public("", "externalIPs: [192.0.2.1]", 2222), want: refusal},
		"a hidden RCON port":  {input: public("env: [{name: RCON_PORT, valueFrom: {secretKeyRef: {name: s, key: k}}}]", "type: NodePort", 8123), want: refusal},
	})
	expectConverted(t, map[string]testCase{
		"with the flag": {input: public("", "type: LoadBalancer", 25575), options: accepting(setup.Opens), want: []string{"from: Anywhere", "MORE CLIENTS"}},
		"a rollback":    {input: public("", "type: LoadBalancer", 25575), options: translate.Options{EndsMove: true}, want: []string{"!MORE CLIENTS"}},
		"a web map":     {input: public("", "type: LoadBalancer", 8100), want: []string{"from: Anywhere", "!MORE CLIENTS"}},
	})
}

// dotEnv has a name that does not look like that of a password.
var dotEnv = map[string]string{".env": "BOT=" + password}

func fromChart(variables string) string {
	return strings.Replace(deployment("env: ["+variables+"]", ""), "---\n", "---\n# Source: minecraft/templates/deployment.yaml\n", 1)
}

func TestPlaceholderValuesStayOutOfTheManifest(t *testing.T) {
	bot := []string{"key: BOT", "may be secret"}
	included := func(fields string) map[string]string {
		return map[string]string{"sub/c.yaml": service(fields), "sub/.env": dotEnv[".env"]}
	}
	expectConverted(t, map[string]testCase{
		"from .env":                      {input: service(`environment: {CFG_DISCORD_BOT: "${BOT}"}`), files: dotEnv, want: []string{"key: CFG_DISCORD_BOT"}},
		"from env_file":                  {input: service("env_file: secrets.env"), files: map[string]string{"secrets.env": "CFG_LICENSE=" + password}, want: []string{"key: CFG_LICENSE"}},
		"in the Compose file":            {input: service("environment: {CFG_MC_VERSION: hunter2}"), want: []string{"key: CFG_MC_VERSION"}},
		"with another prefix":            {input: service("environment: {REPLACE_ENV_VARIABLE_PREFIX: B, BOT: hunter2}"), want: bot},
		"in a Deployment":                {input: deployment("env: [{name: CFG_BOT, value: hunter2}]", ""), want: []string{"key: CFG_BOT"}},
		"any name in a mapping":          {input: service(`environment: {BOT: "a ${BOT:-b}"}`), files: dotEnv, want: bot},
		"any name in a list":             {input: service(`environment: ["BOT=$BOT"]`), files: dotEnv, want: bot},
		"any name in a raw file":         {input: service("env_file: [{path: .env, format: raw}]"), files: dotEnv, want: bot},
		"only a name in a list":          {input: service("environment: [BOT]"), shell: []string{"BOT=" + password}, want: bot},
		"only a name in a mapping":       {input: service("environment: {BOT: null}"), shell: []string{"BOT=" + password}, want: bot},
		"an included file":               {input: "include: [sub/c.yaml]", files: included(`environment: {BOT: "${BOT}"}`), want: bot},
		"only a name in that file":       {input: "include: [sub/c.yaml]", files: included("environment: [BOT]"), want: bot},
		"a merged entry without a value": {input: service("environment: [A=a]") + "---\nservices: {mc: {environment: {BOT: null}}}", files: dotEnv, want: bot},
		"an extended file":               {input: service("extends: {file: b.yaml, service: mc}"), files: map[string]string{"b.yaml": service("env_file: .env"), ".env": dotEnv[".env"]}, want: bot},
		"a sidecar":                      {input: service("volumes: [world:/data]", "b: {image: itzg/mc-backup, volumes: [world:/data], env_file: .env}"), files: dotEnv, want: []string{"key: b.BOT"}},
		"a link in a known setting":      {input: service(`environment: {MODS: "https://example.org/${BOT}/a.jar"}`), files: dotEnv, want: []string{"key: MODS"}},
		"an option of Java":              {input: service(`environment: {JVM_OPTS: "-Xmx2G -Dbot=${BOT}"}`), files: dotEnv, want: []string{"key: JVM_OPTS"}},
		"the values of a chart":          {input: fromChart("{name: BOT, value: hunter2}"), want: bot},
	})
}

func TestOrdinarySettingsStayReadable(t *testing.T) {
	const page = "https://www.curseforge.com/minecraft/modpacks/a"
	expectConverted(t, map[string]testCase{
		"from outside the Compose file": {
			input: service(`env_file: e, environment: {VERSION: "${MC_VERSION}", OWN: written, FALLBACK: "${UNSET:-default}", CFG_SWITCH: "true"}`),
			files: map[string]string{".env": "MC_VERSION=1.21.4", "e": "MEMORY=4G\nPVP=off\nJVM_XX_OPTS=-XX:+UseZGC -Xss2m\nCF_PAGE_URL=" + page},
			want:  []string{"value: 1.21.4", "value: 4G", "+UseZGC", page, "value: written", "value: default", "!secretKeyRef"},
		},
		"from a chart": {input: fromChart("{name: DIFFICULTY, value: hard}"), want: []string{"value: hard", "!secretKeyRef"}},
		"from a chart's ConfigMap": {
			input: strings.Replace(fromChart(""), "env: []", "envFrom: [{configMapRef: {name: c}}]", 1) +
				object("ConfigMap", "c", `data: {TYPE: paper, CUSTOM_SERVER_PROPERTIES: "max-players=9\npvp=false"}`),
			want: []string{`value: "pvp=false"`, "!secretKeyRef"},
		},
		"a reference, which a Secret would not expand": {
			input: deployment(`env: [{name: CFG_DB, value: "$(HOST):3306"}]`, ""), want: []string{"$(HOST):3306", "CFG_DB stays in the manifest"},
		},
	})
}

func TestErrorsQuoteNoValueFromOutside(t *testing.T) {
	broken := "A=1\nB='" + password + "\n"
	expectRefused(t, map[string]testCase{
		"a command as a list":     {input: service(`command: [--bot, "${BOT}"]`), files: dotEnv, want: []string{"outside the Compose file"}},
		"a command as a line":     {input: service(`entrypoint: "run 'a ${BOT}'"`), files: dotEnv, want: []string{"outside the Compose file"}},
		"a port":                  {input: service(`ports: ["${BOT}"]`), files: dotEnv, want: []string{"***"}},
		"a part of a port":        {input: service(`ports: ["${BOT}"]`), shell: []string{"BOT=1:" + password}, want: []string{"***"}},
		"a duration":              {input: service(`stop_grace_period: "${BOT}"`), files: dotEnv, want: []string{"stop_grace_period"}},
		"a required variable":     {input: service(`environment: {A: "${UNSET:?not $BOT}"}`), files: dotEnv, want: []string{"UNSET"}},
		"an included file's .env": {input: "include: [sub/c.yaml]", files: map[string]string{"sub/c.yaml": service(""), "sub/.env": broken}, want: []string{".env: line"}},
		"a label_file":            {input: service("label_file: l"), files: map[string]string{"l": broken}, want: []string{"/l: line"}},
	})
}

func TestMoreSecretsThanEnvHoldsAreLoadedAsAWhole(t *testing.T) {
	const count = 70
	var file strings.Builder
	for i := range count {
		fmt.Fprintf(&file, "CFG_%d=%s\n", i, password)
	}
	c := testCase{input: service("env_file: e"), files: map[string]string{"e": file.String()}, want: []string{"- secretRef:\n      name: mc-variables"}}
	result, err := c.run(t)
	if err != nil {
		t.Fatal(err)
	}
	c.check(t, output(result))
	world := result.Worlds[0]
	if secrets := world.NewSecrets; len(secrets) != 2 || len(secrets[0].Keys) != len(world.Group.Spec.Env) || len(secrets[0].Keys)+len(secrets[1].Keys) != count {
		t.Errorf("the Secrets are %v, want each of %d variables once", secrets, count)
	}
}
