package example;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.RequestOptions;
import io.kvcluster.client.WriteOutcome;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Writes a key and reads it back. The property {@code kv.server}, or the variable {@code KV_SERVER}, names a node. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        System.exit(SpringApplication.exit(SpringApplication.run(Application.class, args)));
    }

    /** Spring closes the client at shutdown. */
    @Bean
    KvClient kvClient(@Value("${kv.server:localhost:50051}") String server) {
        return KvClient.connect(KvClientConfig.of(Address.parse(server, KvClientConfig.DEFAULT_PORT)));
    }

    @Bean
    ApplicationRunner greeting(KvClient client) {
        return arguments -> {
            ByteString key = ByteString.copyFromUtf8("greeting");
            RequestOptions quorum = RequestOptions.DEFAULT.at(Level.QUORUM);
            WriteOutcome written = client.put(key, ByteString.copyFromUtf8("hello from Spring Boot"), quorum);
            GetOutcome read = client.get(key, quorum);
            if (!(written instanceof WriteOutcome.Applied && read instanceof GetOutcome.Found found)) {
                throw new IllegalStateException("write: " + written + "; read: " + read);
            }
            System.out.println(found.value().toStringUtf8());
        };
    }
}
