// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.api;

import static cloud.spawnery.api.Json.text;

import java.util.List;
import java.util.Map;

/**
 * A world that admits only its members.
 *
 * @param name the name that its Server has while it runs
 * @param target GROUP/TITLE, for {@link ServerApi#connect(String, String)}
 * @param players the names and UUIDs of the members
 * @param created false if the title already had a world, whose members may be other players
 */
public record PrivateWorld(String name, String target, List<String> players, boolean created) {
    static PrivateWorld of(String json) {
        Map<String, Object> all = Json.object(json);
        List<String> players = all.get("players") instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
        return new PrivateWorld(text(all, "name"), text(all, "target"), players, Boolean.TRUE.equals(all.get("created")));
    }
}
