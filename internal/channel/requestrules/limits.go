// SPDX-License-Identifier: Apache-2.0

// Package requestrules validates requests from plugins and from staff (players who may use /cloud). A
// plugin may boost its server's group and retire its server. Staff may boost or pin any group and
// retire servers.
package requestrules

import (
	"cmp"
	"fmt"
	"time"

	str2duration "github.com/xhit/go-str2duration/v2"
)

// Limits and defaults of requests.
const (
	// DefaultDuration applies to a boost whose request specifies no duration.
	DefaultDuration = time.Hour
	// MaxDuration is the maximum duration of a boost.
	MaxDuration = 7 * 24 * time.Hour
	// MaxBoostsPerServer limits the active boosts that one server has created. MaxBoostsPerGroup
	// limits the active boosts that all servers of a group have created together.
	MaxBoostsPerServer, MaxBoostsPerGroup = 3, 16
	// MaxStaffBoosts limits the active boosts of one group that were created with /cloud.
	MaxStaffBoosts = 32
	// MinReadyBeforeRetire is how long a server must be ready before it may retire itself. Without it, a
	// server that retires at startup would be replaced in an endless loop.
	MinReadyBeforeRetire = time.Minute
)

// ParseDuration parses a Go duration of at least one second, which may also have days and weeks.
func ParseDuration(text string) (time.Duration, bool) {
	length, err := str2duration.ParseDuration(text)
	return length, err == nil && length >= time.Second
}

// Cause classifies a Denial.
type Cause int

const (
	// Malformed means that the request is invalid, whatever the state of the group or server.
	Malformed Cause = iota + 1
	// Unsupported means that the request does not apply to this type of group.
	Unsupported
	// AboveMaxReplicas means that the group would exceed maxReplicas.
	AboveMaxReplicas
	// TooMany means that the limit on active boosts is reached.
	TooMany
	// TooSoon means that the request may be granted later.
	TooSoon
)

// String returns the code that identifies the cause in events.
func (c Cause) String() string {
	switch c {
	case Malformed:
		return "Malformed"
	case Unsupported:
		return "Unsuited"
	case AboveMaxReplicas:
		return "Beyond"
	case TooMany:
		return "TooMany"
	case TooSoon:
		return "TooSoon"
	}
	return "Unknown"
}

// Denial is the reason why a request is refused.
type Denial struct {
	Cause Cause
	// Message explains the denial to a user.
	Message string
}

func deny(cause Cause, format string, arguments ...any) *Denial {
	return &Denial{Cause: cause, Message: fmt.Sprintf(format, arguments...)}
}

// Size describes how a group's size is determined.
type Size int

const (
	// Scaled groups are ephemeral. They scale between minReplicas and maxReplicas.
	Scaled Size = iota
	// Fixed groups are persistent. Their size is spec.replicas.
	Fixed
)

// Group holds the facts about a group that are needed to validate a boost or a pin.
type Group struct {
	Name string
	Size Size
	// Min and Max are minReplicas and maxReplicas.
	Min, Max int
	// Boosted is the total number of replicas that the active boosts of mode Add contribute.
	Boosted int
	// CreatedByServers counts the active boosts of mode Add that the group's servers created.
	// CreatedByRequester counts only those that the requesting server created.
	CreatedByServers, CreatedByRequester int
	// CreatedByStaff is the number of active boosts of any mode that were created with /cloud.
	CreatedByStaff int
}

// Boost is a request to raise a group's floor.
type Boost struct {
	// Server is the name of the requesting server. It is empty for staff.
	Server   string
	Replicas int
	// Duration is the lifetime of the boost. Zero selects DefaultDuration.
	Duration time.Duration
}

// Admit returns the expiry time of the boost, or the reason why it is denied.
func (b Boost) Admit(group Group, now time.Time) (time.Time, *Denial) {
	duration := cmp.Or(b.Duration, DefaultDuration)
	floor := group.Min + group.Boosted + b.Replicas
	switch {
	case b.Replicas < 1:
		return time.Time{}, deny(Malformed, "replicas is %d but must be at least 1", b.Replicas)
	case duration < time.Second || duration > MaxDuration:
		return time.Time{}, denyDuration(duration)
	case group.Size == Fixed:
		return time.Time{}, denyPersistent(group)
	case group.CreatedByRequester >= MaxBoostsPerServer:
		return time.Time{}, deny(TooMany, "%s already has %d active boosts, which is the limit for a "+
			"server; end a boost first", b.Server, group.CreatedByRequester)
	case group.CreatedByServers >= MaxBoostsPerGroup:
		return time.Time{}, deny(TooMany, "the servers of %s already have %d active boosts, which is the limit for a "+
			"group; end a boost first", group.Name, group.CreatedByServers)
	case b.Server == "" && group.CreatedByStaff >= MaxStaffBoosts:
		return time.Time{}, denyTooManyByStaff(group)
	case floor > group.Max:
		return time.Time{}, deny(AboveMaxReplicas, "the boost would raise the minimum number of servers to %d (minReplicas %d + active boosts %d "+
			"+ requested %d), but maxReplicas of %s is %d",
			floor, group.Min, group.Boosted, b.Replicas, group.Name, group.Max)
	}
	return now.Add(duration), nil
}

func denyDuration(duration time.Duration) *Denial {
	return deny(Malformed, "a boost must last at least a second and at most seven days, not %s", duration)
}

func denyPersistent(group Group) *Denial {
	return deny(Unsupported, "group %s is persistent: spec.replicas sets its size, and boosts have no effect", group.Name)
}

func denyTooManyByStaff(group Group) *Denial {
	return deny(TooMany, "%d boosts of %s that were created with /cloud are active, which is the limit; to end "+
		"them, run /cloud stop %s", group.CreatedByStaff, group.Name, group.Name)
}

// Pin is a request from staff to fix a group at one size.
type Pin struct {
	Replicas int
	// Duration is the lifetime of the pin. Zero selects DefaultDuration.
	Duration time.Duration
}

// Admit returns the expiry time of the pin, or the reason why it is denied.
func (p Pin) Admit(group Group, now time.Time) (time.Time, *Denial) {
	duration := cmp.Or(p.Duration, DefaultDuration)
	switch {
	case p.Replicas < 0:
		return time.Time{}, deny(Malformed, "the number of servers to pin must be 0 or more, not %d", p.Replicas)
	case duration < time.Second || duration > MaxDuration:
		return time.Time{}, denyDuration(duration)
	case group.Size == Fixed:
		return time.Time{}, denyPersistent(group)
	case group.CreatedByStaff >= MaxStaffBoosts:
		return time.Time{}, denyTooManyByStaff(group)
	case p.Replicas > group.Max:
		return time.Time{}, deny(AboveMaxReplicas, "cannot pin at %d servers: maxReplicas of %s is %d", p.Replicas, group.Name, group.Max)
	}
	return now.Add(duration), nil
}

// Server holds the facts about a server that are needed to validate a request to retire it.
type Server struct {
	Name string
	// Group is the name of the server's group. Size tells whether that group is scaled or fixed.
	Group string
	Size  Size
	Phase Phase
	// ReadySince is the time at which the server became ready. It is zero if the server was never
	// ready.
	ReadySince time.Time
}

// Phase is a simplified phase of a Server.
type Phase int

const (
	// Starting servers do not accept players yet.
	Starting Phase = iota
	// Serving servers accept players.
	Serving
	// Leaving servers are already being retired or removed.
	Leaving
)

// AdmitRetire returns the reason why the server may not retire itself now, or nil. A repeated request
// from a leaving server is allowed.
func (s Server) AdmitRetire(now time.Time) *Denial {
	switch {
	case s.Size == Fixed:
		return deny(Unsupported, "%s belongs to the persistent group %s and cannot be replaced; to stop accepting players, PUT /v1/joins with "+
			"joins set to Closed", s.Name, s.Group)
	case s.Phase == Leaving:
		return nil
	case s.Phase == Starting:
		return deny(TooSoon, "%s is not ready yet; a server can be retired after it has been ready for %s", s.Name, MinReadyBeforeRetire)
	case now.Sub(s.ReadySince) < MinReadyBeforeRetire:
		return deny(TooSoon, "%s has been ready for only %s; a server can be retired after it has been ready for %s",
			s.Name, now.Sub(s.ReadySince).Round(time.Second), MinReadyBeforeRetire)
	}
	return nil
}

// AdmitStaffRetire returns the reason why staff may not retire the server, or nil.
func (s Server) AdmitStaffRetire() *Denial {
	if s.Size == Fixed {
		return deny(Unsupported, "%s belongs to the persistent group %s and cannot be replaced: spec.replicas determines the group's servers", s.Name, s.Group)
	}
	return nil
}

// ValidateID checks the ID that an agent or a proxy has chosen for a request of some kind.
func ValidateID(kind, id string, maxLength int) error {
	if id == "" || len(id) > maxLength {
		return fmt.Errorf("invalid %s ID: it has %d bytes, but must have 1 to %d", kind, len(id), maxLength)
	}
	return nil
}
