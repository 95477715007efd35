// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.api;

import java.util.Map;

/**
 * Whether a server is about to be replaced. Each value can become false again, for example after an
 * undo. All are false if the agent or the operator is too old to tell.
 *
 * @param outdated the server's pod no longer matches its group's spec
 * @param superseded the server is outdated, and new players get the group's current servers first
 * @param retiring the server gets no new players, and stops once it is empty
 */
public record Standing(boolean outdated, boolean superseded, boolean retiring) {
    static Standing of(String json) {
        Map<?, ?> standing = Json.object(json).get("standing") instanceof Map<?, ?> map ? map : Map.of();
        return new Standing(
                Boolean.TRUE.equals(standing.get("outdated")),
                Boolean.TRUE.equals(standing.get("superseded")),
                Boolean.TRUE.equals(standing.get("retiring")));
    }
}
