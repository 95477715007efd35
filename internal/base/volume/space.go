// SPDX-License-Identifier: Apache-2.0

//go:build unix

package volume

import (
	"math"
	"syscall"
)

// The reserve is what the last save of a game may need: 1/reserveShare of the volume, up to a limit.
const (
	reserveShare     = 50
	maxReserveBytes  = 256 << 20
	maxReserveInodes = 1024
)

// By default, the kubelet evicts pods when less than 15% of the space or 5% of the inodes are free (kubernetes/kubernetes
// v1.37.4, pkg/kubelet/eviction/defaults_linux.go). Its total includes the blocks of root, so these shares are larger.
const (
	marginShare      = 6
	inodeMarginShare = 16
	negligibleShare  = 1000
)

// Amount is a number of bytes and of files.
type Amount struct{ Bytes, Files int64 }

// Plus returns the sum of two amounts.
func (a Amount) Plus(b Amount) Amount { return Amount{a.Bytes + b.Bytes, a.Files + b.Files} }

// Minus returns the difference of two amounts.
func (a Amount) Minus(b Amount) Amount { return Amount{a.Bytes - b.Bytes, a.Files - b.Files} }

// Space is a measurement of a file system. It leaves out the blocks that only root can fill. Size.Bytes is 0
// if the file system reports no size, and Size.Files is 0 if it has no limit on inodes.
type Space struct {
	Size, Free Amount
	// OfNode is true if it is the file system that also holds the container's root.
	OfNode bool
}

// Measure returns the zero value if the file system cannot be measured.
func Measure(directory string) Space {
	var stat, root syscall.Statfs_t
	if syscall.Statfs(directory, &stat) != nil {
		return Space{}
	}
	space := spaceIn(&stat)
	// overlayfs reports the figures of the file system that holds its upper layer.
	space.OfNode = syscall.Statfs("/", &root) == nil && root.Blocks == stat.Blocks && root.Files == stat.Files
	return space
}

func spaceIn(stat *syscall.Statfs_t) Space {
	bytes := func(blocks float64) int64 { return int64(max(0, min(blocks*float64(stat.Bsize), 1<<62))) }
	space := Space{
		Size: Amount{Bytes: bytes(float64(stat.Blocks) - float64(stat.Bfree) + float64(stat.Bavail))},
		Free: Amount{Bytes: bytes(float64(stat.Bavail))},
	}
	// A file system without a limit on inodes may report no total, or more free ones than that.
	if stat.Ffree < stat.Files {
		space.Size.Files, space.Free.Files = int64(min(stat.Files, 1<<62)), int64(min(stat.Ffree, 1<<62))
	}
	return space
}

// Used returns what is in use.
func (s Space) Used() Amount { return s.Size.Minus(s.Free) }

// UsedPercent counts space or inodes, whichever is fuller. It rounds up, and is 0 only if there is no size.
func (s Space) UsedPercent() int32 {
	if s.Size.Bytes == 0 {
		return 0
	}
	used := s.Used()
	share := float64(used.Bytes) / float64(s.Size.Bytes)
	if s.Size.Files > 0 {
		share = max(share, float64(used.Files)/float64(s.Size.Files))
	}
	return int32(max(1, math.Ceil(100*share)))
}

// Fits reports whether an amount is free. A limit that the file system does not report is no obstacle.
func (s Space) Fits(needed Amount) bool {
	return (s.Size.Bytes == 0 || needed.Bytes <= s.Free.Bytes) && (s.Size.Files == 0 || needed.Files <= s.Free.Files)
}

// Reserve returns what must stay free while a game runs. A claim may be a folder on a much larger disk, so
// the smaller of the two sizes counts. claimBytes is 0 if the claim's size is unknown.
func (s Space) Reserve(claimBytes int64) Amount {
	size := s.Size.Bytes
	if claimBytes > 0 {
		size = min(size, claimBytes)
	}
	return Amount{min(size/reserveShare, maxReserveBytes), min(s.Size.Files/reserveShare, maxReserveInodes)}
}

// StartReserve returns what must be free for a start after the disk has been full. It is twice the Reserve, so
// that the game does not stop again at once.
func (s Space) StartReserve(claimBytes int64) Amount {
	return s.Reserve(claimBytes).Plus(s.Reserve(claimBytes))
}

// IsShared reports whether a claim is a folder on a larger disk, as with rancher/local-path-provisioner v0.0.30.
func (s Space) IsShared(claimBytes int64) bool {
	return s.OfNode || claimBytes > 0 && s.Size.Bytes/2 > claimBytes
}

// ForCopy returns what must be free before a copy of a size is made. On a shared disk, that includes the margin of the
// kubelet, unless the copy is too small to make a difference.
func (s Space) ForCopy(size Amount, claimBytes int64) Amount {
	left := s.StartReserve(claimBytes)
	if s.IsShared(claimBytes) && size.Bytes > s.Size.Bytes/negligibleShare {
		left = Amount{max(left.Bytes, s.Size.Bytes/marginShare), max(left.Files, s.Size.Files/inodeMarginShare)}
	}
	return size.Plus(left)
}

// FreeBytes returns the space that a user other than root can fill. It returns false if the file
// system reports no size.
func FreeBytes(directory string) (int64, bool) {
	space := Measure(directory)
	return space.Free.Bytes, space.Size.Bytes > 0
}
