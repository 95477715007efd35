// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// load describes traffic. In every tick, each player sends and receives one small packet.
type load struct {
	name    string
	players int // at fullSize
	// online makes the proxy authenticate the players and encrypt their connections.
	online bool
	// ticksPerChunk is the interval at which each player also receives a chunk, or 0 for no chunks.
	ticksPerChunk int
	// sameTick makes the server send to all players at the start of the tick, as a real server does.
	// Otherwise the ticks of the players are spread evenly.
	sameTick bool
	// passed makes the server log its players in, so that the proxy only copies bytes.
	passed bool
}

var loads = []load{
	{name: "online", players: 300, online: true, ticksPerChunk: 4}, // 100 kB/s before compression
	{name: "burst", players: 300, online: true, ticksPerChunk: 4, sameTick: true},
	{name: "offline", players: 500},
	{name: "passed", players: 300, ticksPerChunk: 4, passed: true},
}

const (
	fullSize = 10

	tick           = 50 * time.Millisecond
	smallSize      = 20
	distinctChunks = 32
)

// generator sends a load. A step is one tick of one player. The steps are spread evenly over time.
type generator struct {
	load   load
	server *mctest.Server
	bots   []*bot
	id     int32
	chunks [][]byte
	start  time.Time
	step   int // the next step
	frames []byte
}

func newestProtocol() int32 {
	number, _ := protocol.NewestBuiltIn()
	return number
}

// loadPacketID returns the ID of the packets that the server sends.
func loadPacketID(number int32) (int32, error) {
	versions, err := protocol.DefaultTable()
	if err != nil {
		return 0, err
	}
	version, ok := versions.Lookup(number)
	if !ok {
		return 0, fmt.Errorf("protocol %d is unknown", number)
	}
	return mctest.FillerID(version), nil
}

func newGenerator(load load, server *mctest.Server, bots *crowd) *generator {
	g := &generator{load: load, server: server, bots: bots.bots, id: bots.packetID}
	for seed := range uint64(distinctChunks) {
		g.chunks = append(g.chunks, mctest.ChunkFrame(g.id, seed))
	}
	g.start = time.Now()
	return g
}

// stepsIn returns the number of steps in the whole ticks of d.
func (g *generator) stepsIn(d time.Duration) int { return int(d/tick) * len(g.bots) }

// packetsIn returns the number of packets that the first steps send, in both directions.
func (g *generator) packetsIn(steps int) int {
	packets := 2 * steps
	for step := range steps {
		if g.hasChunk(step) {
			packets++
		}
	}
	return packets
}

func (g *generator) hasChunk(step int) bool {
	player, ticks := step%len(g.bots), step/len(g.bots)
	return g.load.ticksPerChunk > 0 && (player+ticks)%g.load.ticksPerChunk == 0
}

// sendUntil sends each step before end when it is due. It stops early if ctx ends.
func (g *generator) sendUntil(ctx context.Context, end int) error {
	for ; g.step < end && ctx.Err() == nil; g.step++ {
		time.Sleep(time.Until(g.start.Add(tick * time.Duration(g.step) / time.Duration(len(g.bots)))))
		// A client's tick does not coincide with its server's.
		mover := g.bots[(g.step+len(g.bots)/2)%len(g.bots)]
		if err := errors.Join(g.sendFromServer(), mover.Move()); err != nil {
			return fmt.Errorf("sending the load: %w", err)
		}
	}
	return nil
}

// sendFromServer sends what the server owes at the current step.
func (g *generator) sendFromServer() error {
	if !g.load.sameTick {
		return g.sendToPlayer(g.step)
	}
	if g.step%len(g.bots) != 0 {
		return nil
	}
	for player := range g.bots {
		if err := g.sendToPlayer(g.step + player); err != nil {
			return err
		}
	}
	return nil
}

// sendToPlayer sends the packets of one tick in one write. The small packet carries the time of the
// write. It comes last, so its delay includes the work on the chunk.
func (g *generator) sendToPlayer(step int) error {
	g.frames = g.frames[:0]
	if g.hasChunk(step) {
		g.frames = append(g.frames, g.chunks[step/g.load.ticksPerChunk%len(g.chunks)]...)
	}
	var small [smallSize]byte
	binary.BigEndian.PutUint64(small[:], uint64(time.Now().UnixNano()))
	var err error
	if g.frames, err = protocol.AppendFrame(g.frames, login.CompressionThreshold, g.id, small[:]); err != nil {
		return err
	}
	return g.server.SendFrames(g.bots[step%len(g.bots)].name, g.frames)
}
