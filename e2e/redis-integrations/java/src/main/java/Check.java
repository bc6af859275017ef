import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/** Spring Cache, Spring Session, ShedLock and Bucket4j, all with Lettuce. */
public final class Check {
    public static void main(String[] arguments) {
        String url = System.getenv("REDIS_URL") + "/9";
        var connections = new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(url));
        connections.start();
        try (RedisClient client = RedisClient.create(url)) {
            cache(connections);
            sessions(repository(connections));
            lock(connections);
            rateLimit(client);
            lostReply(client, System.getenv("REDIS_LOSSY_URL"));
        } finally {
            connections.destroy();
        }
        System.out.println("ok");
    }

    private static void cache(RedisConnectionFactory connections) {
        RedisCacheWriter writer = RedisCacheWriter.create(connections, settings -> settings.immediateWrites());
        Cache cache = RedisCacheManager.builder(writer).build().getCache("products");
        IntStream.range(0, 200).forEach(i -> cache.put(i, "product " + i));
        expect("product 7", cache.putIfAbsent(7, "other").get());
        cache.evict(7);
        expect("loaded", cache.get(7, () -> "loaded"));
        cache.clear();
        expect(null, cache.get(8));
    }

    private static RedisSessionRepository repository(RedisConnectionFactory connections) {
        RedisTemplate<String, Object> template = new RedisTemplate<>();
        template.setConnectionFactory(connections);
        template.setKeySerializer(RedisSerializer.string());
        template.setHashKeySerializer(RedisSerializer.string());
        template.afterPropertiesSet();
        return new RedisSessionRepository(template);
    }

    private static <S extends Session> void sessions(SessionRepository<S> sessions) {
        S session = sessions.createSession();
        session.setAttribute("user", "ada");
        sessions.save(session);
        String oldId = session.getId();
        session.changeSessionId();
        sessions.save(session);
        expect("ada", sessions.findById(session.getId()).getAttribute("user"));
        expect(null, sessions.findById(oldId));
        sessions.deleteById(session.getId());
        expect(null, sessions.findById(session.getId()));
    }

    private static void lock(RedisConnectionFactory connections) {
        RedisLockProvider locks = new RedisLockProvider(connections);
        var job = new LockConfiguration(Instant.now(), "job", Duration.ofMinutes(1), Duration.ZERO);
        SimpleLock held = locks.lock(job).orElseThrow();
        expect(true, locks.lock(job).isEmpty());
        held.unlock();
        locks.lock(job).orElseThrow().unlock();
    }

    private static void rateLimit(RedisClient client) {
        BucketConfiguration limit = BucketConfiguration.builder()
                .addLimit(tokens -> tokens.capacity(5).refillIntervally(5, Duration.ofDays(1)))
                .build();
        Bucket bucket = Bucket4jLettuce.casBasedBuilder(client)
                .build()
                .getProxy(UUID.randomUUID().toString().getBytes(), () -> limit);
        expect(5L, IntStream.range(0, 20).parallel().filter(i -> bucket.tryConsume(1)).count());
    }

    /** Lettuce resends a command if it reconnects. Jedis never does. */
    private static void lostReply(RedisClient client, String url) {
        RedisURI lossy = RedisURI.create(url);
        expect(2_000_000L, client.connect(lossy).sync().incrby(UUID.randomUUID().toString(), 1_000_000));

        client.setOptions(ClientOptions.builder().autoReconnect(false).build());
        var careful = client.connect(lossy).sync();
        expectFailsAndCountsOnce(key -> careful.incrby(key, 1_000_000), key -> client.connect(lossy).sync().get(key));
        try (var jedis = redis.clients.jedis.RedisClient.create(URI.create(url))) {
            expectFailsAndCountsOnce(key -> jedis.incrBy(key, 1_000_000), jedis::get);
        }
    }

    private static void expectFailsAndCountsOnce(Function<String, Long> increment, Function<String, String> get) {
        String key = UUID.randomUUID().toString();
        try {
            expect("an exception", increment.apply(key));
        } catch (RuntimeException lost) {
            expect("1000000", get.apply(key));
        }
    }

    private static void expect(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }
}
