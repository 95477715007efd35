// SPDX-License-Identifier: Apache-2.0

//go:build sftp

package files

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

// The first connection is lost after cutAt bytes of a file with jarSize bytes.
const (
	jarSize = 8 << 20
	cutAt   = 3 << 20
)

const sshOptions = "-F /dev/null -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no -o PubkeyAuthentication=no"

// shell runs a script, which finds the offer in its variables.
func (h *harness) shell(o offer, script string) error {
	_, port, _ := net.SplitHostPort(o.address)
	command := exec.Command("sh", "-ec", script)
	command.Env = append(os.Environ(), "PORT="+port, "PASSWORD="+o.password, "OPTIONS="+sshOptions)
	if said, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, said)
	}
	return nil
}

// losingFirstConnection returns the offer behind a relay that drops the first connection.
func (h *harness) losingFirstConnection(o offer) offer {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	h.must(err)
	h.Cleanup(func() { listener.Close() })
	go func(address string) {
		for limit := int64(cutAt); ; limit = 1 << 60 {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", address); err == nil {
				go func() { _, _ = io.Copy(client, server) }()
				_, _ = io.CopyN(server, client, limit)
				server.Close()
			}
			client.Close()
		}
	}(o.address)
	o.address = listener.Addr().String()
	return o
}

// overEachOldJar runs a test in which the local a.jar is to replace a shorter, an equally long and a longer one.
func overEachOldJar(t *testing.T, test func(h *harness, old, update string)) {
	t.Helper()
	for _, size := range []int{jarSize - 1<<20, jarSize, jarSize + 1<<20} {
		t.Run(strconv.Itoa(size), func(t *testing.T) {
			old, update := strings.Repeat("o", size), strings.Repeat("NEW", jarSize)[:jarSize]
			test(newHarness(t, tree{"a.jar": old}, tree{"a.jar": update}), old, update)
		})
	}
}

func (h *harness) expectJar(want string) {
	h.Helper()
	content, err := os.ReadFile(h.claim + "/a.jar")
	if got := string(content); got != want {
		h.Fatalf("a.jar has %d bytes, of which %d are old (%v); want %d and %d", len(got), strings.Count(got, "o"), err, len(want), strings.Count(want, "o"))
	}
}

func (h *harness) lftp(o offer, command string) error {
	return h.shell(o, `exec timeout 300 lftp --norc -c "set sftp:connect-program 'ssh -a -x $OPTIONS'; set net:reconnect-interval-base 0; set net:max-retries 5;
		open -u minecraft,$PASSWORD sftp://127.0.0.1:$PORT; `+command+`"`)
}

func TestLftpReconnectsAndResumes(t *testing.T) {
	overEachOldJar(t, func(h *harness, _, update string) {
		// The second round uploads a new file.
		for range 2 {
			h.must(h.lftp(h.losingFirstConnection(h.offer()), "put a.jar"))
			h.expectJar(update)
			h.must(os.Remove(h.claim + "/a.jar"))
		}
	})
}

func TestLftpResumesAnOverwriteInAnotherPod(t *testing.T) {
	overEachOldJar(t, func(h *harness, old, update string) {
		first := h.offer()
		h.openAndWrite(h.connect(first), "a.jar", overwrite, update[:cutAt])
		first.end()
		second := h.offer()
		h.must(h.lftp(second, "get a.jar -o old.jar"), h.shell(second, "cmp old.jar '"+h.claim+"/a.jar'"))
		if err := h.lftp(second, "ls; put -c a.jar"); err == nil || !strings.Contains(err.Error(), "upload the whole file again") {
			h.Errorf("after a listing, the resume returns %v", err)
		}
		h.expectJar(old)
		h.must(h.lftp(second, "put -c a.jar"))
		h.expectJar(update)
	})
}

// The first byte of each line of fzsftp (FileZilla 3.63.0, src/putty/fzprintf.h).
const (
	fzReply       = '0'
	fzDone        = '0' + 1
	fzAskHostKey  = '0' + 9
	fzAskPassword = '0' + 12
	fzQuotaIn     = '0' + 16
	fzQuotaOut    = '0' + 17
	fzOpen        = '0' + 27
	fzNextBuffer  = '0' + 28
)

// splitEvents knows that a request for quota has no line ending.
func splitEvents(data []byte, atEOF bool) (int, []byte, error) {
	if len(data) > 0 && (data[0] == fzQuotaIn || data[0] == fzQuotaOut) {
		return 1, data[:1], nil
	}
	return bufio.ScanLines(data, atEOF)
}

// fzsftp uploads a.jar. It stands in for FileZilla's window, which answers the engine's questions, and
// passes the data in a file that the engine maps (src/engine/sftp/filetransfer.cpp).
func (h *harness) fzsftp(o offer, verb string) error {
	jar, openErr := os.OpenFile("a.jar", os.O_RDWR, 0)
	engine := exec.CommandContext(h.Context(), "fzsftp")
	engine.ExtraFiles = []*os.File{jar}
	input, inErr := engine.StdinPipe()
	output, outErr := engine.StdoutPipe()
	h.must(openErr, inErr, outErr, engine.Start(), jar.Close())
	defer func() { _, _ = engine.Process.Kill(), engine.Wait() }()
	commands := []string{"open minecraft@" + strings.Replace(o.address, ":", " ", 1), verb + " a.jar /a.jar"}
	answers := map[byte]string{fzAskHostKey: "n", fzAskPassword: o.password, fzQuotaIn: "-0-", fzQuotaOut: "-1-"}
	var said []string
	lines := bufio.NewScanner(output)
	lines.Split(splitEvents)
	for offset := 0; lines.Scan(); {
		line := lines.Text()
		said = append(said[max(0, len(said)-10):], line)
		answer := answers[line[0]]
		switch line[0] {
		case fzAskHostKey:
			// The port follows on its own line.
			lines.Scan()
		case fzOpen:
			offset, _ = strconv.Atoi(line[1:])
			answer = fmt.Sprintf("-3 %d %d", jarSize, offset)
		case fzNextBuffer:
			answer, offset = fmt.Sprintf("-%d %d", offset, max(0, jarSize-offset)), jarSize
		case fzReply, fzDone:
			if line[0] == fzDone && line[1:] != "1" {
				return fmt.Errorf("fzsftp has failed: %q", said)
			}
			if len(commands) == 0 {
				return nil
			}
			answer, commands = commands[0], commands[1:]
		}
		if answer != "" {
			_, _ = fmt.Fprintln(input, answer)
		}
	}
	return fmt.Errorf("fzsftp has ended: %q", said)
}

func TestFileZillaResumesAnOverwrite(t *testing.T) {
	overEachOldJar(t, func(h *harness, old, update string) {
		first := h.offer()
		if h.fzsftp(h.losingFirstConnection(first), "put") == nil {
			h.Fatal("the upload was not interrupted")
		}
		first.end()
		h.expectJar(old)
		h.must(h.fzsftp(h.offer(), "reput"))
		h.expectJar(update)
	})
}

func TestSshfsCreatesAndEditsFiles(t *testing.T) {
	h := newHarness(t, tree{"old.yml": "a: 1\n"}, tree{"new.yml": "b: 1\n"})
	o := h.offer()
	h.must(h.shell(o, `mkdir mount; echo "$PASSWORD" | sshfs $OPTIONS -o password_stdin -p "$PORT" minecraft@127.0.0.1:/ mount 2>log || { cat log; false; }`))
	defer func() { h.must(h.shell(o, "fusermount3 -uz mount")) }()
	h.must(h.shell(o, `cp new.yml mount; cd mount; sed -i s/1/2/ old.yml; touch empty
		for i in 1 2 3; do echo $i >>lines; done; cat lines >copy; mv copy moved; echo x >gone; rm gone`))
	poll.Until(t, "sshfs has closed its files", func() bool { return h.shell(o, "ls -A '"+h.claim+`' | grep '^\.'`) != nil })
	tree{"old.yml": "a: 2\n", "new.yml": "b: 1\n", "empty": "", "lines": "1\n2\n3\n", "moved": "1\n2\n3\n"}.Expect(t, h.claim)
}

// rclone deletes an upload whose size differs afterwards.
func TestRcloneCannotDeleteAmendedProperties(t *testing.T) {
	const upload = `rclone --config rclone.conf --retries 1 copy new ":sftp,host=127.0.0.1,port=$PORT,user=minecraft,pass=$(rclone obscure "$PASSWORD"):"`
	h := newWhitelistedWorld(t)
	o := h.offer()
	h.must(os.Chtimes("new/"+properties, time.Time{}, time.Unix(1e9, 0)))
	if err := h.shell(o, upload); err == nil || !strings.Contains(err.Error(), "sizes differ") {
		t.Errorf("rclone returns %v", err)
	}
	h.expectPreparedKeys("hard")
	h.must(h.shell(o, upload+" --ignore-size"))
}
