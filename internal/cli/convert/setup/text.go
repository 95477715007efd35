// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"regexp"
	"strings"
)

// secretKey matches the keys that are secret, whatever surrounds their name.
const secretKey = `(api|app|auth|access|private|licen[sc]e|encryption|signing|master|ssh)[_.-]?key`

var (
	// VariableName matches the names that a group's env allows.
	VariableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_.-]*$`)

	secretName = regexp.MustCompile(`(?i)PASSW|PASSPHRASE|PASSCODE|PSWD|SECRET|TOKEN|CREDENTIAL|WEBHOOK|` + secretKey +
		`|(PASS|PW|.PWD|(^|[_.-])(KEYS?|DSN|O?AUTH|AUTHORIZATION|CREDS?|PSK|PAT|JWT|SALT))\d*($|[_.-])|^PWD.|(?-i:[a-z]Key$)`)
	// harmlessWord matches the words that only end like a password's name.
	harmlessWord = regexp.MustCompile(`(?i)(by|com|battle)pass($|[^a-z])`)
	// secretText matches a password in a URL, a header, an option or a property. It does not match
	// a reference to a variable.
	secretText = regexp.MustCompile(`(?i)://[^/\s:]*:[^$/\s][^/\s]*@|://[^$/\s:@]{16,}@|/webhooks/\d|\b(bearer|authorization: *\w+) +[^$\s]|` +
		`(pass(w(or)?d|phrase|code)?|(\w|[.;&?-])pwd?|secret([_.-]?key)?|token|` + secretKey + `|[?&](key|sig|signature))["']? *[=:] *["']?[^$\s"'{]|` +
		`--?(passw(or)?d|pass|token|secret|` + secretKey + `) +["']?[^-$\s"']`)
)

// IsSecretName reports whether a variable of this name holds a password, and not the path to one.
func IsSecretName(name string) bool {
	return secretName.MatchString(harmlessWord.ReplaceAllString(name, "_$2")) && !strings.HasSuffix(name, "_FILE")
}

// HoldsPassword reports whether a text has a password in it.
func (s *Setup) HoldsPassword(text string) bool {
	for _, password := range s.Passwords {
		if strings.Contains(text, password) {
			return true
		}
	}
	return secretText.MatchString(harmlessWord.ReplaceAllString(text, "_$2"))
}
