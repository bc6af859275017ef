package io.kvcluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.proto.kv.SessionAnswer;
import io.kvcluster.proto.kv.SessionRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private final PendingRequests table = new PendingRequests();

    private static PendingRequest pendingRequest(long deadline) {
        return new PendingRequest(SessionRequest.newBuilder(), SessionAnswer.OutcomeCase.GOT, 0, deadline, _ -> {});
    }

    @Test
    void behavesAsMapAndNeverReusesIds() {
        Map<Long, PendingRequest> twin = new HashMap<>();
        List<Long> gone = new ArrayList<>();
        Random random = new Random(1);
        for (int step = 0; step < 20_000; step++) {
            if (random.nextInt(5) < 3 || twin.isEmpty()) {
                PendingRequest one = pendingRequest(random.nextInt(100));
                long id = table.add(one);
                assertThat(id).isNotZero();
                assertThat(twin.put(id, one)).isNull();
            } else {
                long id = new ArrayList<>(twin.keySet()).get(random.nextInt(Math.min(3, twin.size())));
                assertThat(table.remove(id)).isSameAs(twin.remove(id));
                gone.add(id);
            }
            if (!gone.isEmpty()) {
                assertThat(table.remove(gone.get(random.nextInt(gone.size())))).isNull();
            }
            if (step % 500 == 0) {
                List<PendingRequest> due = new ArrayList<>();
                table.removeExpired(50, due::add);
                List<PendingRequest> expected =
                        twin.values().stream().filter(one -> one.deadline <= 50).toList();
                assertThat(due).containsExactlyInAnyOrderElementsOf(expected);
                twin.values().removeIf(one -> one.deadline <= 50);
            }
            assertThat(table.isEmpty()).isEqualTo(twin.isEmpty());
        }
    }
}
