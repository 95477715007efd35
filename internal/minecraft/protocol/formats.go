// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Formats names the layout of each packet that differs between versions in more than its ID.
type Formats struct {
	Login       LoginFormat    `json:"login,omitempty"`
	SuccessTail SuccessTail    `json:"loginSuccess"`
	Transfer    TransferFormat `json:"transfer,omitempty"`
	CommandTree TreeFormat     `json:"commandTree,omitempty"`
}

// LoginFormat identifies the key exchange of a login.
type LoginFormat string

// Known key exchanges.
const (
	// LoginRSA encrypts the connection directly after Encryption Response.
	LoginRSA LoginFormat = "rsa"
	// LoginX25519 encrypts the connection after Apply Options and Options Applied.
	LoginX25519 LoginFormat = "x25519"
)

// SuccessTail identifies the fields that follow the profile in Login Success.
type SuccessTail string

// Known last fields of Login Success.
const (
	TailStrictErrorHandling SuccessTail = "strictErrorHandling" // one boolean
	TailNone                SuccessTail = "plain"
	TailSessionID           SuccessTail = "sessionID" // one UUID
	// TailOptions is one UUID and a byte of options. Set Compression then only announces the threshold,
	// and compression begins after Login Acknowledged.
	TailOptions SuccessTail = "options"
)

// TransferFormat identifies the fields of the Transfer packet.
type TransferFormat string

// Known formats of Transfer.
const (
	TransferPlain      TransferFormat = "plain"      // host and port
	TransferProperties TransferFormat = "properties" // host, port and pairs of strings
)

// TreeFormat identifies how the command tree encodes its arguments.
type TreeFormat string

// Known formats of the command tree.
const (
	// TreeBrigadier has the argument type brigadier:string, and names each source of suggestions.
	TreeBrigadier TreeFormat = "brigadier"
	// TreeRegistries has the IDs of the row's commandArguments and commandSuggestions.
	TreeRegistries TreeFormat = "registries"
)

// The formats of Minecraft 1.20.5 to 26.3 are the defaults. A row of a later release must name its own.
const (
	lastDefaultProtocol = 777
	lastDefaultRelease  = "26.3"
)

func (f Formats) withDefaults() Formats {
	f.Login, f.Transfer, f.CommandTree = cmp.Or(f.Login, LoginRSA), cmp.Or(f.Transfer, TransferPlain), cmp.Or(f.CommandTree, TreeBrigadier)
	return f
}

func (f Formats) checkKnown() error {
	return cmp.Or(
		checkFormat("login", f.Login, LoginRSA, LoginX25519),
		checkFormat("loginSuccess", f.SuccessTail, TailStrictErrorHandling, TailNone, TailSessionID, TailOptions),
		checkFormat("transfer", f.Transfer, TransferPlain, TransferProperties),
		checkFormat("commandTree", f.CommandTree, TreeBrigadier, TreeRegistries),
	)
}

func checkFormat[T ~string](field string, format T, known ...T) error {
	if slices.Contains(known, format) {
		return nil
	}
	return fmt.Errorf("%s %q is unknown; use one of %q, or upgrade Spawnery and restart the proxies", field, format, known)
}

// checkRelease returns an error if a row with these formats cannot be right for the release. It also keeps a
// row with a mistyped number from replacing that of an older release, whose players could then not join.
func (f Formats) checkRelease(number int32, release string) error {
	later := isLaterThanDefault(release)
	switch {
	case number <= lastDefaultProtocol && later:
		return fmt.Errorf("versions: Minecraft %s has a protocol above %d; use protocol_version from the version.json in the server's jar",
			release, lastDefaultProtocol)
	case number <= lastDefaultProtocol && f.hasLaterFormat():
		return errors.New("the row names a format of a later protocol; correct the protocol number, or remove the row")
	case later && slices.Contains([]string{string(f.Login), string(f.Transfer), string(f.CommandTree)}, ""):
		return fmt.Errorf("the row of Minecraft %s must set login, transfer and commandTree, because these formats change after %s; "+
			"make the row with kubectl spawnery add-version", release, lastDefaultRelease)
	case number > lastDefaultProtocol && !later && !strings.HasPrefix(release, lastDefaultRelease+"."):
		return fmt.Errorf("versions: %q is not a release after %s, such as %[2]s.1, but the protocol is above %d",
			release, lastDefaultRelease, lastDefaultProtocol)
	}
	return nil
}

func (f Formats) hasLaterFormat() bool {
	return f.Login == LoginX25519 || f.SuccessTail == TailOptions || f.Transfer == TransferProperties || f.CommandTree == TreeRegistries
}

// isLaterThanDefault reports whether a release follows lastDefaultRelease and its patches.
func isLaterThanDefault(release string) bool {
	return IsNewer(withoutPatch(release), lastDefaultRelease)
}
