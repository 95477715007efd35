// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

const secret = "a forwarding secret"

func mountSecret(t *testing.T, file, value string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(value), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// load loads a keyring with the forwarding secret.
func load(t *testing.T, k *Keyring) *Keyring {
	t.Helper()
	secrets := [][]byte{[]byte(secret)}
	agents, agentsErr := seatrequest.NewClient(clock.RealClock{}, secrets...)
	tickets, ticketsErr := ticket.NewAuthority(secrets, clock.RealClock{}, nil)
	k.Agents, k.Tickets, k.OnChange = agents, tickets, func() {}
	if err := errors.Join(agentsErr, ticketsErr, k.Load(secrets)); err != nil {
		t.Fatal(err)
	}
	return k
}

func expectDigests(t *testing.T, k *Keyring, secrets ...string) {
	t.Helper()
	var want []string
	for _, value := range secrets {
		want = append(want, secretdigest.Of([]byte(value)))
	}
	if diff := cmp.Diff(want, k.Digests()); diff != "" {
		t.Errorf("digests differ from those of %q (-want +got):\n%s", secrets, diff)
	}
}

func TestSecretsAreReadFromTheirFiles(t *testing.T) {
	for name, tt := range map[string]struct {
		files map[string]string
		want  []string
	}{
		"one secret":            {map[string]string{"secret": "new\n"}, []string{"new"}},
		"during a rotation":     {map[string]string{"secret": " new ", "previous": "old\n"}, []string{"new", "old"}},
		"empty previous secret": {map[string]string{"secret": "new", "previous": "\n"}, []string{"new"}},
		"missing secret":        {map[string]string{"previous": "old"}, nil},
		"empty secret":          {map[string]string{"secret": " \n"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, content := range tt.files {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			secrets, err := Read(filepath.Join(dir, "secret"))
			var got []string
			for _, s := range secrets {
				got = append(got, string(s))
			}
			if diff := cmp.Diff(tt.want, got); diff != "" || (err == nil) != (tt.want != nil) {
				t.Errorf("Read() error = %v, secrets (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestReloadingSecrets(t *testing.T) {
	var many []string
	for i := range maxSecrets {
		many = append(many, strconv.Itoa(i))
	}
	for name, tt := range map[string]struct{ values, want []string }{
		"an empty value changes nothing":   {[]string{"second", " \n"}, []string{"second", secret}},
		"a reverted secret is tried first": {[]string{"second", secret}, []string{secret, "second"}},
		"the oldest secret is dropped":     {many, []string{"7", "6", "5", "4", "3", "2", "1", "0"}},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "secret")
			k := load(t, &Keyring{SecretFile: file})
			for _, value := range tt.values {
				mountSecret(t, file, value)
				if err := k.reloadForwarding(); (err != nil) != (value == " \n") {
					t.Errorf("reloadForwarding() with %q = %v", value, err)
				}
			}
			expectDigests(t, k, tt.want...)
		})
	}
}

func TestProxyStartsWithDamagedSavedSecrets(t *testing.T) {
	stateDir := t.TempDir()
	mountSecret(t, filepath.Join(stateDir, keyringFile), `["trunc`)
	expectDigests(t, load(t, &Keyring{StateDir: stateDir}), secret)
}

func TestEmptiedTicketKeyIsKept(t *testing.T) {
	dir := t.TempDir()
	mountSecret(t, filepath.Join(dir, ticketKeyFile), "the key")
	k := load(t, &Keyring{ConfigDir: dir})
	mountSecret(t, filepath.Join(dir, ticketKeyFile), "")
	if err := k.reloadTicketKey(); err == nil {
		t.Error("an empty key was accepted")
	}
	ada := protocol.Profile{Name: "Ada", ID: protocol.OfflineUUID("Ada")}
	sealed, err := load(t, &Keyring{}).Tickets.Seal(ticket.Ticket{Profile: ada, Address: netip.IPv6Loopback()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := k.Tickets.Redeem(t.Context(), sealed, ticket.Bearer{Name: ada.Name, Address: netip.IPv6Loopback()}); !errors.Is(err, ticket.ErrForged) {
		t.Errorf("a ticket with the forwarding secret after the key was emptied = %v, want ErrForged", err)
	}
}
