package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.records.Entry;
import io.kvcluster.client.records.Escapes;
import io.kvcluster.client.records.RecordSource;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Implements {@code kv import --dry-run}: counts the records and prints the first few. */
final class ImportPreview {
    private static final int SHOWN = 10;
    private static final int WIDTH = 60;

    private final List<Entry> first = new ArrayList<>();
    private final List<Long> lines = new ArrayList<>();
    private long records;
    private long expired;

    void read(RecordSource source) throws IOException {
        for (Optional<Entry> entry = source.next(); entry.isPresent(); entry = source.next()) {
            expired += entry.get().liveValues(Instant.now()).isEmpty() ? 1 : 0;
            if (records++ < SHOWN) {
                first.add(entry.get());
                lines.add(source.line());
            }
        }
    }

    void print(Output output, String form) {
        ObjectNode json = Output.object().put("form", form).put("records", records);
        ArrayNode array = json.putArray("first");
        Table table = new Table("+LINE", "KEY", "VALUE", "TTL");
        for (int i = 0; i < first.size(); i++) {
            Entry entry = first.get(i);
            String ttl = entry.ttl().isZero()
                    ? entry.expiresAt().map(time -> "until " + time).orElse("")
                    : Units.duration(entry.ttl());
            ObjectNode one = array.addObject().put("line", lines.get(i));
            KeyText.write(one, entry.key());
            KeyText.write(one, "value", "encoding", entry.value());
            one.put("ttl", ttl);
            table.row(
                    Long.toString(lines.get(i)),
                    shortened(KeyText.of(entry.key())),
                    shortened(KeyText.of(entry.value())),
                    ttl);
        }
        output.result(json, out -> {
            table.print(out);
            out.println(
                    Units.count(records, "record") + ", read as " + Escapes.document(form) + ". Nothing was stored.");
        });
        if (expired > 0) {
            output.error("warning: the import would skip " + Units.count(expired, "expired record"));
        }
    }

    static String shortened(String line) {
        return line.length() > WIDTH ? line.substring(0, WIDTH) + "…" : line;
    }
}
