// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Against "agent serve --local", whose other server has 16 seats. */
@Timeout(60)
class PartyTest {
    private final ServerApi api = Spawnery.api();

    @Test
    void aPartyIsMovedTogether() {
        List<UUID> party = players(3);
        List<PartyMove.Member> moved = party.stream().map(id -> new PartyMove.Member(id, PartyMove.Result.MOVED, "")).toList();
        assertEquals(new PartyMove(Optional.of("arena-k3q9"), Duration.ZERO, moved), api.connect(party, "arena").join());
    }

    @Test
    void aPartyThatIsTooLargeIsRefused() {
        Throwable refusal = assertThrows(CompletionException.class, () -> api.connect(players(17), "arena").join()).getCause();
        assertEquals(409, ((SpawneryException) refusal).status());
    }

    @Test
    void aWaitingPartyHasNoServer() {
        UUID id = UUID.randomUUID();
        assertEquals(
                new PartyMove(Optional.empty(), Duration.ofSeconds(30),
                        List.of(new PartyMove.Member(id, PartyMove.Result.WAITING, ""))),
                PartyMove.of("{\"waitSeconds\": 30, \"members\": [{\"player\": \"" + id + "\", \"result\": \"Waiting\"}]}"));
    }

    private static List<UUID> players(int count) {
        return Stream.generate(UUID::randomUUID).limit(count).toList();
    }
}
