// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Labels and readiness gates, against the agent of {@link ServerApiTest}. */
@Timeout(60)
class LabelsTest {
    private final ServerApi api = Spawnery.api();

    @AfterEach
    void end() {
        api.labels().join().keySet().forEach(key -> api.setLabels(Map.of(key, "")).join());
        api.removeReadinessGate("map").join();
    }

    @Test
    void labelsAreMergedAndShownInTheNetwork() {
        String map = "Dōjō \"<red>\"";
        api.setLabels(Map.of("map", map, "phase", "waiting")).join();
        api.setLabels(Map.of("mode", "duel")).join();
        Map<String, String> want = Map.of("map", map, "mode", "duel");
        assertEquals(want, api.setLabels(Collections.singletonMap("phase", null)).join());
        assertEquals(want, api.labels().join());
        assertEquals(
                List.of(want, Map.of("map", "dojo")),
                api.network().join().servers().stream().map(Network.Server::labels).toList());
        wantRefused(400, "plain text", api.setLabels(Map.of("map", "§cRed")));
    }

    @Test
    void aPlayerIsSentByLabels() {
        api.connect(UUID.randomUUID(), "arena", Map.of("map", "dojo")).join();
        wantRefused(409, "with the labels map=\"ice\"", api.connect(UUID.randomUUID(), "arena", Map.of("map", "ice")));
        wantRefused(404, "no server and no group", api.connect(UUID.randomUUID(), "skywars", Map.of("map", "dojo")));
    }

    @Test
    void aGateKeepsTheServerStarting() {
        Self gated = api.addReadinessGate("map").join();
        assertEquals(State.STARTING, gated.state());
        assertTrue(gated.detail().endsWith("readiness gate map"), gated.detail());
        assertEquals(State.READY, api.removeReadinessGate("map").join().state());
        for (String wrong : List.of("", "..", "/", "The map", "a/b")) {
            wantRefused(400, "letters", api.addReadinessGate(wrong));
        }
    }

    private static void wantRefused(int status, String says, CompletableFuture<?> call) {
        SpawneryException refused = (SpawneryException) assertThrows(CompletionException.class, call::join).getCause();
        assertEquals(status, refused.status(), refused.getMessage());
        assertTrue(refused.getMessage().contains(says), refused.getMessage());
    }
}
