// SPDX-License-Identifier: Apache-2.0

//go:build !race

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// socket is a TCP connection whose system calls bypass Go's scheduler. That is safe because they
// never block. Waiting and deadlines are still the job of package net.
//
// An ordinary system call wakes the runtime's monitor thread, which then polls every 20 µs and hands
// the processor of a slow call to another thread (Go 1.26, reentersyscall and sysmon in proc.go).
// A proxy or a manager is idle between messages, so it would pay for that with each of them.
type socket struct {
	*net.TCPConn
	raw     syscall.RawConn
	in, out transfer
}

// transfer is the state of a read or a write. It is part of the socket, so that neither allocates.
type transfer struct {
	mu      sync.Mutex
	attempt func(fd uintptr) bool // returns false to wait for the socket
	buf     []byte
	done    int
	errno   syscall.Errno
	streak  int // reads since the socket was last empty
}

// maxStreak is the number of reads in a row after which a socket uses ordinary system calls. They
// wake the monitor thread, which preempts a reader that never has to wait.
const maxStreak = 16

// New returns a cheaper equivalent of a TCP connection. It returns other connections unchanged.
func New(nc net.Conn) net.Conn {
	tcp, ok := nc.(*net.TCPConn)
	if !ok {
		return nc
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nc
	}
	s := &socket{TCPConn: tcp, raw: raw}
	s.in.attempt, s.out.attempt = s.in.receive, s.out.send
	return s
}

// Read implements net.Conn.
func (s *socket) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, err := s.in.run(b, s.raw.Read)
	if err != nil {
		return 0, s.describe("read", err)
	}
	if n == 0 {
		return 0, io.EOF
	}
	return n, nil
}

// Write implements net.Conn.
func (s *socket) Write(b []byte) (int, error) {
	n, err := s.out.run(b, s.raw.Write)
	if err != nil {
		return n, s.describe("write", err)
	}
	return n, nil
}

// describe returns the error that package net would return.
func (s *socket) describe(op string, err error) error {
	if raw, ok := errors.AsType[*net.OpError](err); ok {
		err = raw.Err
	} else {
		err = os.NewSyscallError(op, err)
	}
	return &net.OpError{Op: op, Net: "tcp", Source: s.LocalAddr(), Addr: s.RemoteAddr(), Err: err}
}

// run transfers b. The function repeat is the Read or Write method of a syscall.RawConn.
func (t *transfer) run(b []byte, repeat func(func(uintptr) bool) error) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.buf, t.done, t.errno = b, 0, 0
	err := repeat(t.attempt)
	t.buf = nil
	if err == nil && t.errno != 0 {
		err = t.errno
	}
	return t.done, err
}

// receive reads once. The calls recvfrom and sendto are cheaper than read and write, which pass
// through the kernel's file layer.
func (t *transfer) receive(fd uintptr) bool {
	var n uintptr
	for t.errno = unix.EINTR; t.errno == unix.EINTR; {
		if t.streak++; t.streak <= maxStreak {
			n, _, t.errno = unix.RawSyscall6(unix.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(&t.buf[0])), uintptr(len(t.buf)), 0, 0, 0)
		} else {
			n, _, t.errno = unix.Syscall6(unix.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(&t.buf[0])), uintptr(len(t.buf)), 0, 0, 0)
		}
	}
	if t.errno == unix.EAGAIN {
		t.streak = 0
		return false
	}
	if t.errno == 0 {
		t.done = int(n)
	}
	return true
}

// send writes until all data is sent or the socket is full.
func (t *transfer) send(fd uintptr) bool {
	for t.done < len(t.buf) {
		var n uintptr
		rest := t.buf[t.done:]
		n, _, t.errno = unix.RawSyscall6(unix.SYS_SENDTO, fd, uintptr(unsafe.Pointer(&rest[0])), uintptr(len(rest)), unix.MSG_NOSIGNAL, 0, 0)
		if t.errno == 0 {
			t.done += int(n)
		} else if t.errno != unix.EINTR {
			return t.errno != unix.EAGAIN
		}
	}
	return true
}
