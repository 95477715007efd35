// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
)

// openBrowser opens a URL through a file that only the user can read, because every user of a machine
// can see the arguments of a program. The returned function removes the file, also after an error.
func openBrowser(url string) (func(), error) {
	file, err := os.CreateTemp("", "spawnery-ui-*.html")
	if err != nil {
		return func() {}, err
	}
	remove := func() { _ = os.Remove(file.Name()) }
	_, err = fmt.Fprintf(file, `<!doctype html><title>Spawnery</title><meta http-equiv="refresh" content="0;url=%s"><a href="%[1]s">Open the console</a>`, url)
	if err := errors.Join(err, file.Close()); err != nil {
		return remove, err
	}
	openers := map[string]string{"darwin": "open", "windows": "explorer"}
	opener := exec.Command(cmp.Or(os.Getenv("BROWSER"), openers[runtime.GOOS], "xdg-open"), file.Name())
	if err := opener.Start(); err != nil {
		return remove, err
	}
	// The opener may be the browser itself, which runs for as long as the user likes.
	go func() { _ = opener.Wait() }()
	return remove, nil
}
