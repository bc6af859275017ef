package io.kvcluster.e2e.redis;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates commands on a few keys, mostly valid ones. No reply depends on the time or on random numbers. */
final class RandomCommands {
    /** Capitals are placeholders. Expiry times are far in the future or in the past. */
    private static final List<String> TEMPLATES = List.of("""
        get K;set K V;set K V;set K N;set K N O;set K V O O;setnx K V;setex K T V;psetex K T000 V;getset K V;getdel K;getex K;getex K O
        mget K K K;mset K V K N;msetnx K V K V;append K V;strlen K;getrange K I I;setrange K I V;incr K;decr K;incrby K N;decrby K N
        incrbyfloat K D;del K;unlink K K;exists K K K;touch K K;type K;rename K K;renamenx K K;persist K;ttl K;pttl K;expiretime K
        expire K T;expire K I00000 nx;pexpire K T000 xx;expireat K A;expireat K 5;pexpireat K A000 nx;pexpiretime K;expire K T nx gt
        hset K F V;hset K F N F D;hmset K F V;hsetnx K F V;hget K F;hmget K F F;hgetall K;hdel K F F;hlen K;hexists K F;hkeys K;hvals K
        hstrlen K F;hincrby K F N;hincrbyfloat K F D;hscan K 0 match P count 99999;sadd K F F;srem K F;smembers K;sismember K F;smismember K F F
        scard K;spop K 99999;spop K 0;sscan K 0 match P count 99999;echo V;ping
        sunion K K K;sinter K K;sdiff K K K;sunionstore K K K;sinterstore K K K;sdiffstore K K K;get L;mget K L;exists L K;del K L;ttl L;hget L F
        set K V ex X;set K V pxat X;expire K X;pexpireat K X;getex K px X;setex K X V;sadd K M;hset K M;S;S;S;S;S""".split("[;\n]"));

    /** Their replies are in no particular order. */
    static final Set<String> UNORDERED = Set.of(
            "hgetall", "hkeys", "hvals", "hscan", "smembers", "spop", "sscan", "keys", "sunion", "sinter", "sdiff");

    private static final List<String> SCRIPTS = List.of(
            // Redis's result for a returned number beyond 64 bits depends on the CPU.
            "return math.min(redis.call('incrby', KEYS[1], ARGV[1]), 2 ^ 62)",
            "local v = redis.pcall('get', KEYS[1]) if v == ARGV[1] then return redis.call('del', KEYS[1]) end return {v, type(v), 0.5}",
            "redis.call('set', KEYS[1], (tonumber(ARGV[1]) or 0) % 1000 / 8) return redis.call('hlen', ARGV[2])",
            "return cjson.encode({redis.call('mget', KEYS[1], ARGV[2]), ARGV[1]})",
            "redis.call('set', KEYS[1] .. ':n', ARGV[1]) return redis.call('exists', KEYS[1])",
            "local n = 0 for _, m in ipairs(redis.call('smembers', KEYS[1])) do if #m == 1 then n = n + redis.call('del', ARGV[2] .. ':n', ARGV[2] .. m) end end return n",
            "local all = redis.call('keys', ARGV[3] .. '*:n') for _, k in ipairs(all) do redis.call('del', k) end return #all",
            "local n = (tonumber(ARGV[1]) or 0) % 2 ^ 40 - 99 return {bit.tohex(bit.bxor(n, bit.rol(n, 7))), struct.pack('>i3dsI2', n, n, KEYS[1], n), cmsgpack.pack(n, n / 7, {n, KEYS[1]})}",
            "math.randomseed(#ARGV[1]) return {math.random(100), struct.unpack('<hc0', struct.pack('<hc0', #ARGV[1], ARGV[1]))}");

    private final Random random;
    private final String prefix;
    private final boolean hasEmptyName;
    private final long laterSeconds = Instant.now().plus(Duration.ofDays(30)).getEpochSecond();

    /** @param hasEmptyName no other session of the database uses the empty key name */
    RandomCommands(Random random, String prefix, boolean hasEmptyName) {
        this.hasEmptyName = hasEmptyName;
        this.random = random;
        this.prefix = prefix;
    }

    /** A transaction that lists keys may not store a value. */
    static boolean listsKeys(List<String> command) {
        return command.size() > 1 && command.get(1).contains("'keys'");
    }

    String key() {
        int choice = random.nextInt(40);
        if (choice == 0 && hasEmptyName) {
            return "";
        }
        return choice == 1 ? prefix + "k".repeat(4_000) : prefix + random.nextInt(6) + (choice < 8 ? ":n" : "");
    }

    List<String> next() {
        String template = TEMPLATES.get(random.nextInt(TEMPLATES.size()));
        if (template.equals("S")) {
            return List.of(
                    "eval",
                    SCRIPTS.get(random.nextInt(SCRIPTS.size())),
                    "1",
                    key(),
                    expand("N").getFirst(),
                    prefix + random.nextInt(6),
                    prefix);
        }
        List<String> command = Stream.of(template.split(" "))
                .flatMap(word -> expand(word).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        // Without its count, SPOP is random. The arguments of the scans are checked in another order.
        if (random.nextInt(50) == 0 && !template.matches("spop.*|.scan.*")) {
            if (random.nextBoolean() && command.size() > 1) {
                command.removeLast();
            } else {
                command.add("junk");
            }
        }
        return command;
    }

    private List<String> expand(String word) {
        String rest = word.substring(1);
        return switch (word.charAt(0)) {
            case 'K' -> List.of(key());
            case 'L' -> List.of(prefix + "k".repeat(5_000));
            case 'M' ->
                IntStream.range(0, random.nextInt(20) == 0 ? 20_000 : 2)
                        .mapToObj(i -> "m" + i)
                        .toList();
            case 'X' ->
                List.of(oneOf(
                        "315576000",
                        "2147483647",
                        "4102444800000",
                        "9007199254740993",
                        "9223372036854775",
                        "9223372036854775807",
                        "-9223372036854775808"));
            case 'V' ->
                List.of(
                        random.nextInt(100) == 0
                                ? "y".repeat(70_000)
                                : oneOf(
                                        "",
                                        "a",
                                        "value",
                                        "7",
                                        "-3",
                                        "007",
                                        " 1",
                                        "1.5",
                                        "\377\0\r\n",
                                        "x".repeat(300)));
            case 'N' ->
                List.of(oneOf("0", "1", "-1", "12", "9223372036854775807", "-9223372036854775808", "+1", "1e2"));
            case 'D' -> List.of(oneOf("0.1", "-0.25", "3", "1e3", "5.0e-3", "123456789.987654321", "-1e17", "abc"));
            case 'I' -> List.of(oneOf("1", "2", "5", "-1", "-3", "-100") + rest);
            case 'F' -> List.of(oneOf("", "f", "g", "h", "10", "\200"));
            case 'P' -> List.of(oneOf("*", "?", "[f-g]", "[^f]*", "1*"));
            case 'T' -> List.of(oneOf("100000", "200000", "-1") + rest);
            case 'A' -> List.of(laterSeconds + rest);
            case 'O' ->
                List.of(oneOf(
                                "NX",
                                "xx",
                                "get",
                                "keepttl",
                                "persist",
                                "ex 100000",
                                "px 0",
                                "exat " + laterSeconds,
                                "pxat 5")
                        .split(" "));
            default -> List.of(word);
        };
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
