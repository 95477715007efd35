// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"time"
)

// restartDelay is the time between the exit of a component and its restart.
const restartDelay = time.Second

// systemPath lists the folders in which a node looks for the host's programs.
const systemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// environment is the environment of every component. etcd 3.4 needs its variable to start on arm64.
var environment = []string{"PATH=" + nodeBin + ":" + systemPath, "HOME=/root", "ETCD_UNSUPPORTED_ARCH=" + runtime.GOARCH}

// component is one program of a node.
type component struct {
	name string
	args []string
}

// supervisor starts a node's components and restarts them when they exit, unless they were killed
// on request. It runs in PID 1, so it also reaps orphaned container processes.
type supervisor struct {
	logs string

	mu      sync.Mutex
	running map[string]*unit
	// waiting has a channel for the exit status of each started process, by PID.
	waiting map[int]chan syscall.WaitStatus
}

// unit is a component's state, guarded by the supervisor's lock.
type unit struct {
	component
	pid int
	// starts is the number of times that the component was started.
	starts int
	// failures is the number of times that the component could not start or exited by itself since the
	// last restart request. failure describes the last time.
	failures int
	failure  string
	// wake makes runAndWait start the component now, even after a kill request or during
	// restartDelay.
	wake chan struct{}
	// held keeps the component stopped. It is true from a kill request until the next restart
	// request.
	held bool
}

func newSupervisor(logs string) *supervisor {
	s := &supervisor{logs: logs, running: map[string]*unit{}, waiting: map[int]chan syscall.WaitStatus{}}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGCHLD)
	go func() {
		for range signals {
			s.reap()
		}
	}()
	return s
}

// reap reaps all exited children, because one SIGCHLD can represent several exits.
func (s *supervisor) reap() {
	for {
		// The lock prevents reaping a process before start has added it to s.waiting.
		s.mu.Lock()
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		if waiter, ok := s.waiting[pid]; ok {
			waiter <- status
			delete(s.waiting, pid)
		}
		s.mu.Unlock()
		if pid <= 0 && !errors.Is(err, syscall.EINTR) {
			return
		}
	}
}

func (s *supervisor) logFile(c component) string { return filepath.Join(s.logs, c.name+".log") }

// start starts a component and appends its output to its log file. It returns the PID and a channel
// for the exit status.
func (s *supervisor) start(c component) (int, <-chan syscall.WaitStatus, error) {
	out, err := os.OpenFile(s.logFile(c), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = out.Close() }()
	null, err := os.Open(os.DevNull)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = null.Close() }()

	s.mu.Lock()
	defer s.mu.Unlock()
	pid, err := syscall.ForkExec(filepath.Join(nodeBin, c.args[0]), c.args, &syscall.ProcAttr{
		Env:   environment,
		Files: []uintptr{null.Fd(), out.Fd(), out.Fd()},
	})
	if err != nil {
		return 0, nil, fmt.Errorf("starting %s: %w", c.name, err)
	}
	exited := make(chan syscall.WaitStatus, 1)
	s.waiting[pid] = exited
	return pid, exited, nil
}

// runOnce runs a component and waits for it to exit.
func (s *supervisor) runOnce(c component) error {
	_, exited, err := s.start(c)
	if err != nil {
		return err
	}
	if status := <-exited; status != 0 {
		return fmt.Errorf("%s exited: %s: %s", c.name, describeExit(status), causeInLog(s.logFile(c)))
	}
	return nil
}

// keepRunning starts a component and restarts it whenever it exits.
func (s *supervisor) keepRunning(c component) {
	u := &unit{component: c, wake: make(chan struct{}, 1)}
	s.mu.Lock()
	s.running[c.name] = u
	s.mu.Unlock()
	go func() {
		for {
			s.runAndWait(u)
		}
	}()
}

// runAndWait runs a component until it exits, and then waits for the restart delay.
func (s *supervisor) runAndWait(u *unit) {
	s.mu.Lock()
	held := u.held
	s.mu.Unlock()
	if held {
		<-u.wake
	}
	pid, exited, err := s.start(u.component)
	if err != nil {
		log.Print(err)
		s.countFailure(u, err.Error())
		time.Sleep(restartDelay)
		return
	}
	s.mu.Lock()
	u.pid = pid
	u.starts++
	s.mu.Unlock()
	log.Printf("%s started as process %d", u.name, pid)

	status := <-exited
	s.mu.Lock()
	u.pid = 0
	s.mu.Unlock()
	log.Printf("%s exited: %s", u.name, describeExit(status))
	select {
	case <-u.wake:
	case <-time.After(restartDelay):
		s.countFailure(u, describeExit(status))
	}
}

func (s *supervisor) countFailure(u *unit, failure string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !u.held {
		u.failures++
		u.failure = failure
	}
}

// kill kills a component and keeps it stopped until restart is called.
func (s *supervisor) kill(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	u, err := s.find(name)
	if err != nil {
		return err
	}
	u.held = true
	select {
	case <-u.wake:
	default:
	}
	return u.killProcess()
}

// restart kills a component if it is running, and starts it immediately.
func (s *supervisor) restart(name string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	u, err := s.find(name)
	if err != nil {
		return err
	}
	u.held, u.failures = false, 0
	select {
	case u.wake <- struct{}{}:
	default:
	}
	return u.killProcess()
}

// signal sends a signal to a component, if it is running.
func (s *supervisor) signal(name string, number syscall.Signal) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	u, err := s.find(name)
	if err != nil || u.pid == 0 {
		return err
	}
	return syscall.Kill(u.pid, number)
}

// killProcess kills the component's process. The caller must hold the supervisor's lock.
func (u *unit) killProcess() error {
	if u.pid == 0 {
		return nil
	}
	return syscall.Kill(u.pid, syscall.SIGKILL)
}

// find returns a component by name. The caller must hold the lock.
func (s *supervisor) find(name string) (*unit, error) {
	u, ok := s.running[name]
	if !ok {
		return nil, fmt.Errorf("no component %q on this node", name)
	}
	return u, nil
}

func describeExit(status syscall.WaitStatus) string {
	if status.Signaled() {
		return status.Signal().String()
	}
	return fmt.Sprintf("exit status %d", status.ExitStatus())
}
