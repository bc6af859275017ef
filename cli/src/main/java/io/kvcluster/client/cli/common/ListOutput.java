package io.kvcluster.client.cli.common;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.records.Escapes;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints a JSON or YAML object with one list item by item, so that the list does not have to fit in memory. */
public final class ListOutput {
    private final ObjectMapper mapper;
    private final PrintWriter out;
    private final String field;
    private @Nullable JsonGenerator generator;

    ListOutput(ObjectMapper mapper, PrintWriter out, String field) {
        this.mapper = mapper;
        this.out = out;
        this.field = field;
    }

    public void add(ObjectNode item) throws IOException {
        Output.addVersionStrings(item);
        mapper.writeTree(started(), item);
    }

    /** Ends the list, and adds the fields of {@code rest} after it. */
    public void finish(ObjectNode rest) throws IOException {
        JsonGenerator json = started();
        json.writeEndArray();
        for (Map.Entry<String, JsonNode> entry : rest.properties()) {
            json.writeFieldName(entry.getKey());
            mapper.writeTree(json, entry.getValue());
        }
        json.writeEndObject();
        json.close();
        if (mapper.equals(Output.JSON)) {
            out.println();
        }
        out.flush();
    }

    /** Starts lazily, so that a command that fails at once prints nothing. */
    private JsonGenerator started() throws IOException {
        if (generator == null) {
            generator = mapper.createGenerator(Escapes.writer(out)).disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
            generator.writeStartObject();
            generator.writeArrayFieldStart(field);
        }
        return generator;
    }
}
