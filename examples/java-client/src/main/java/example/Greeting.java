package example;

import io.kvcluster.client.Kv;

/**
 * Writes a key and reads it back. A failure is thrown.
 *
 * <pre>KV_SERVER=localhost:50051 java -cp 'target/classes:target/lib/*' example.Greeting</pre>
 */
public final class Greeting {
    private Greeting() {}

    public static void main(String[] args) {
        // The client is thread-safe, so one instance per process is enough.
        try (Kv kv = Kv.connect()) {
            kv.put("greeting", "hello from Java");
            System.out.println(kv.get("greeting").orElseThrow());
        }
    }
}
