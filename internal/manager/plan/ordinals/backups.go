// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"slices"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Backups describes the backups that keep servers running.
type Backups struct {
	// Holds explains, by server name, why the next pod would have to wait for a backup.
	Holds map[string]string
	// Running names, by server name, a Backup that has not ended or is about to be created.
	Running map[string]string
	// Existing is Running without the Backups that are about to be created.
	Existing map[string]string
}

// backupBlocker explains why an update or a resize waits for a server's backup, or returns "". A Backup
// that does not exist yet is no reason, because a frequent schedule would then leave no gap. awaitBackup
// explains the wait of a server that has a hold.
func backupBlocker(in *Input, server string) string {
	if name := in.Backups.Existing[server]; name != "" && in.Backups.Holds[server] == "" {
		return "Backup " + name + " has not ended. To go on at once, delete that Backup"
	}
	return ""
}

// awaitBackup cancels the removal of a Ready server whose next pod would wait for a backup. A failing
// repository then stops a rollout, and no world. A backup of the old claim would not help a server
// that changes its claim.
func (p *Plan) awaitBackup(in *Input) {
	if p.Removal == nil || slices.Contains(in.Claims.Changed, p.Removal.Name) {
		return
	}
	name := p.Removal.Name
	server := &in.Servers[slices.IndexFunc(in.Servers, func(s model.Server) bool { return s.Name == name })]
	hold := in.Backups.Holds[name]
	if hold == "" || !serves(server) {
		return
	}
	p.Removal, p.AwaitsBackup, p.Update.Note = nil, name, name+" keeps running: "+hold
	if server.Node == model.NodeDeparting {
		p.NodeWait = p.Update.Note
	}
}
