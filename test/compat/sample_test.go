// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat_test

// The files of the sample project.
const (
	crdFile      = "config/crd/bases/things.yaml"
	openAPIFile  = "docs/reference/plugin-api.yaml"
	javaFile     = "sdk/java/src/main/java/sample/Api.java"
	managerFile  = "main.go"
	agentFile    = "cmd/agent/main.go"
	metricsFile  = "docs/reference/metrics.md"
	makeFile     = "Makefile"
	digestsFile  = "internal/podspec/testdata/digests/v1.txt"
	manifestFile = "internal/podspec/testdata/manifests/hub.yaml"
)

// sample maps the paths of a small project to their content. The project has every kind of file
// that compat.Read reads.
var sample = map[string]string{
	"go.mod": "module example.com/sample\n\ngo 1.26\n",
	crdFile: `
metadata: {name: things.example.com}
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: A thing.
        x-kubernetes-validations: [{rule: self.size > 0, message: too small}]
        properties:
          color: {type: string}
          size: {type: integer, maximum: 9}
          mode: {type: string, enum: [Fast, Slow]}
`,
	"config/crd/bases/others.yaml": "metadata: {name: others.example.com}\n",
	openAPIFile: `
servers: [{url: "http://127.0.0.1:9358"}]
paths:
  /v1/retire: {post: {}}
  /v1/self:
    put:
      parameters: [{name: Key, in: header, schema: {type: string}}]
      requestBody:
        content:
          application/json:
            schema: {properties: {slots: {type: integer, maximum: 99}, note: {type: string}}}
      responses:
        "200": {content: {application/json: {schema: {$ref: "#/components/schemas/Self"}}}}
components:
  schemas:
    Self:
      type: object
      required: [name]
      properties:
        name: {type: string}
        players: {type: array, items: {type: string}}
        state: {type: string, enum: [Ready, Stopping]}
`,
	javaFile: `package sample;

public interface Api extends AutoCloseable {
    int PORT = 9358;
    void retire();
    void boost(int replicas);
    enum State { READY, STOPPING }
}

class Hidden {
    public void help() {}
}
`,
	managerFile: `package main

import "flag"

func main() {
	flag.Bool("leader-elect", false, "wait for the lease")
	flag.String("namespace", "", "where to run")
	flag.Parse()
}
`,
	agentFile: `package main

import (
	"flag"
	"os"
)

func main() {
	if os.Args[1] == "--help" {
		println("usage: agent <run|serve>")
		os.Exit(2)
	}
	flag.Int("v", 0, "verbosity")
	_ = flag.CommandLine.Parse(os.Args[2:])
}
`,
	metricsFile: "| `spawnery_players` | gauge | none | Players. |\n" +
		"| `spawnery_logins` | counter | `outcome=\"in\"`, `outcome=\"full\"` | Logins, by `outcome`. |\n" +
		"| `spawnery_orphans` | `namespace`, `group` | Claims. |\n",
	makeFile:     "help-all:\n\t@printf '  \\033[36m%s\\033[0m\\n' build deploy\n",
	digestsFile:  "ServerGroup network lobby 0684cc0c\nServerGroup network hub 13e8ad82\n",
	manifestFile: "spec: {slots: 5}\n",

	"internal/podspec/testdata/manifests/lobby.yaml":   "spec: {slots: 50}\n",
	"internal/podspec/testdata/manifests/network.yaml": "spec: {}\n",
}
