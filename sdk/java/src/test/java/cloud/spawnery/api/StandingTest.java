// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Against "agent serve --local", which reports a requested retirement. */
@Timeout(60)
class StandingTest {
    private final ServerApi api = Spawnery.api();

    @Test
    void aRetirementIsReported() throws Exception {
        CompletableFuture<Standing> reported = new CompletableFuture<>();
        ServerApi.Subscription subscription = api.onStandingChange(standing -> {
            if (standing.retiring()) {
                reported.complete(standing);
            }
        });
        try (subscription) {
            api.retire().join();
            assertEquals(new Standing(false, false, true), reported.get());
            assertEquals(reported.get(), api.standing().join());
        }
    }

    @Test
    void missingValuesAreFalse() {
        assertEquals(new Standing(false, false, false), Standing.of("{}"));
        assertEquals(new Standing(true, false, false), Standing.of("{\"standing\": {\"outdated\": true}}"));
        assertEquals(new Standing(true, true, false), Standing.of("{\"standing\": {\"outdated\": true, \"superseded\": true}}"));
    }
}
