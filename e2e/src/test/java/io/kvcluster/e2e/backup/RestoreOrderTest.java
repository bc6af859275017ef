package io.kvcluster.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.kvcluster.history.Action;
import io.kvcluster.history.History;
import io.kvcluster.history.Operation;
import io.kvcluster.history.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RestoreOrderTest {
    private static final RestoreOrder ORDER = new RestoreOrder(List.of(
            History.of(
                    write(1, "order", Action.put("new"), 10, 20),
                    write(2, "order", Action.put("paid"), 30, 40),
                    write(3, "order", Action.delete(), 100, 110)),
            History.of(
                    write(1, "concurrent", Action.put("v"), 35, 60),
                    write(2, "payment", Action.put("v"), 50, 70),
                    write(3, "receipt", Action.put("v"), 120, 130))));

    @Test
    void aWriteNeedsOnlyThoseAcknowledgedBeforeIt() {
        assertThat(violations(90, Map.of("order", "new"))).isEmpty();
        assertThat(violations(90, Map.of("order", "paid", "payment", "v"))).isEmpty();
        assertThat(violations(105, Map.of("payment", "v"))).isEmpty();
    }

    @Test
    void aMissingOrOutdatedEarlierWriteIsFoundAcrossHistories() {
        assertThat(violations(90, Map.of("payment", "v"))).hasSize(1);
        assertThat(violations(90, Map.of("order", "new", "payment", "v"))).hasSize(1);
    }

    @Test
    void aKeyThatWasDeletedEarlierIsFound() {
        assertThat(violations(200, Map.of("order", "paid", "concurrent", "v", "payment", "v", "receipt", "v")))
                .hasSize(1);
    }

    @Test
    void anEmptyRestoreAndALaterWriteFail() {
        assertThat(violations(90, Map.of())).containsExactly("the restore has none of the writes");
        assertThat(violations(90, Map.of("receipt", "v"))).containsExactly("the restore has a later write");
    }

    private static List<String> violations(long notAfter, Map<String, String> restored) {
        return ORDER.violations(Maps.transformValues(restored, text -> new Contents.Value(text, 1, 0)), notAfter);
    }

    private static Operation write(long id, String key, Action action, long invoked, long completed) {
        return new Operation(id, "client", key, action, Outcome.applied(), invoked, completed);
    }
}
