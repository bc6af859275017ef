package io.kvcluster.node.rpc.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.WatchEvent;
import io.kvcluster.node.rpc.Problem;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes watch events in the format text/event-stream. JSON escapes line breaks, so each event has one data line. */
final class ServerSentEvents {
    static final String CONTENT_TYPE = "text/event-stream";

    private static final String RETRY = "retry: 1000\n\n";

    private ServerSentEvents() {}

    /** The start of a stream, which sets the client's reconnection delay. */
    static byte[] preamble() {
        return RETRY.getBytes(StandardCharsets.US_ASCII);
    }

    /** A whole stream that consists of an error. */
    static byte[] refusal(byte[] problem) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(preamble());
        write("error", problem, out);
        return out.toByteArray();
    }

    static byte[] error(Outcome.NotApplied error) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        write("error", HttpProblems.toResponse(Problem.of(error)).body(), out);
        return out.toByteArray();
    }

    static byte[] encode(List<WatchEvent> events, boolean values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (WatchEvent event : events) {
            switch (event) {
                case WatchEvent.Put(Key key, Outcome.Read read) -> {
                    ObjectNode json = HttpJson.newObject();
                    HttpResults.item(key, read, values, json);
                    write("put", HttpJson.write(json), out);
                }
                case WatchEvent.Delete(Key key, long version) -> {
                    ObjectNode json = HttpJson.newObject();
                    HttpResults.key(key, json);
                    if (version != 0) {
                        json.put("version", HttpResults.version(version));
                    }
                    write("delete", HttpJson.write(json), out);
                }
                case WatchEvent.Reset(String token) -> writeCheckpoint("reset", token, out);
                case WatchEvent.Synced(String token) -> writeCheckpoint("synced", token, out);
                case WatchEvent.Progress(String token) -> writeCheckpoint("progress", token, out);
            }
        }
        return out.toByteArray();
    }

    private static void write(String type, byte[] data, ByteArrayOutputStream out) {
        writeText("event: " + type + "\ndata: ", out);
        out.writeBytes(data);
        writeText("\n\n", out);
    }

    private static void writeCheckpoint(String type, String token, ByteArrayOutputStream out) {
        writeText("event: " + type + "\nid: " + token + "\ndata: {}\n\n", out);
    }

    private static void writeText(String text, ByteArrayOutputStream out) {
        out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
}
