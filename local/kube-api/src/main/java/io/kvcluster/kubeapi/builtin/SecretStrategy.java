package io.kvcluster.kubeapi.builtin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** {@code stringData} is write-only: its values are Base64-encoded and stored in {@code data}. */
final class SecretStrategy implements KindStrategy {
    @Override
    public void prepare(ObjectNode object, @Nullable ObjectNode old, Transaction tx) {
        if (object.remove("stringData") instanceof ObjectNode texts) {
            ObjectNode data = Json.child(object, "data");
            texts.properties()
                    .forEach(text -> data.put(
                            text.getKey(),
                            Base64.getEncoder()
                                    .encodeToString(text.getValue().asText().getBytes(StandardCharsets.UTF_8))));
        }
    }
}
