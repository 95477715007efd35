// SPDX-License-Identifier: Apache-2.0

package metricsserver

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

type variables = map[string]string

func parse(t *testing.T, args string, env variables) (server.Options, error) {
	t.Helper()
	set := flag.NewFlagSet("manager", flag.ContinueOnError)
	flags := AddFlags(set, func(name string) string { return env[name] })
	if err := set.Parse(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	return flags.Options(&rest.Config{})
}

func TestOptions(t *testing.T) {
	secureEnv := variables{"METRICS_BIND_ADDRESS": ":8443", "METRICS_SECURE": "true"}
	for name, test := range map[string]struct {
		args        string
		env         variables
		wantAddress string
		wantSecure  bool
	}{
		"metrics are off by default":           {wantAddress: "0"},
		"the address alone is plain HTTP":      {args: "--metrics-bind-address=:8080", wantAddress: ":8080"},
		"an empty address is left to default":  {args: "--metrics-bind-address=", wantAddress: ""},
		"the address variable is plain HTTP":   {env: variables{"METRICS_BIND_ADDRESS": ":8080"}, wantAddress: ":8080"},
		"flags turn on HTTPS":                  {args: "--metrics-bind-address=:8443 --metrics-secure", wantAddress: ":8443", wantSecure: true},
		"variables turn on HTTPS":              {env: secureEnv, wantAddress: ":8443", wantSecure: true},
		"HTTPS without an address stays off":   {args: "--metrics-secure", wantAddress: "0"},
		"the address flag wins":                {args: "--metrics-bind-address=:9000", env: secureEnv, wantAddress: ":9000", wantSecure: true},
		"a flag wins with its default value":   {args: "--metrics-bind-address=0", env: secureEnv, wantAddress: "0"},
		"the secure flag wins":                 {args: "--metrics-secure=false", env: secureEnv, wantAddress: ":8443"},
		"a flag wins over an invalid variable": {args: "--metrics-secure", env: variables{"METRICS_SECURE": "yes"}, wantAddress: "0"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := parse(t, test.args, test.env)
			if err != nil {
				t.Fatal(err)
			}
			if got.BindAddress != test.wantAddress {
				t.Errorf("got the address %q, want %q", got.BindAddress, test.wantAddress)
			}
			if filtered := got.FilterProvider != nil; got.SecureServing != test.wantSecure || filtered != test.wantSecure {
				t.Errorf("got HTTPS %t and a filter %t, want both %t", got.SecureServing, filtered, test.wantSecure)
			}
		})
	}
}

func TestErrorsNameTheSettingAndTheRemedy(t *testing.T) {
	const secure = "--metrics-bind-address=:8443 --metrics-secure"
	empty, broken := t.TempDir(), t.TempDir()
	for _, name := range []string{certName, keyName} {
		if err := os.WriteFile(filepath.Join(broken, name), []byte("not PEM"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, test := range map[string]struct {
		args string
		env  variables
		want string
	}{
		"a word that is no boolean": {env: variables{"METRICS_SECURE": "yes"}, want: `METRICS_SECURE="yes" is not a boolean; use true or false`},
		"a port without a colon":    {env: variables{"METRICS_BIND_ADDRESS": "8443"}, want: `METRICS_BIND_ADDRESS="8443" is not an address; use one such as :8443`},
		"a port out of range":       {args: "--metrics-bind-address=:84430", want: `--metrics-bind-address=":84430" is not an address`},
		"a certificate without HTTPS": {
			args: "--metrics-bind-address=:8443 --metrics-cert-path=/certs", want: `--metrics-cert-path="/certs" needs HTTPS; set --metrics-secure`,
		},
		"an empty folder": {
			args: secure, env: variables{"METRICS_CERT_PATH": empty}, want: `METRICS_CERT_PATH="` + empty + `" has no usable certificate; mount a TLS Secret`,
		},
		"a broken certificate": {args: secure + " --metrics-cert-path=" + broken, want: "has no usable certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := parse(t, test.args, test.env); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got the error %v, want one with %q", err, test.want)
			}
		})
	}
}
