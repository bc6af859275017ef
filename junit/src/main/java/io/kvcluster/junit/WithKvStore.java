package io.kvcluster.junit;

import io.kvcluster.client.Kv;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Empties the {@linkplain TestStore#shared shared store} before each test of the class, and before its {@code
 * BeforeEach} methods. A parameter of the type {@link Kv} gets a client, which is closed after the test, and one of the
 * type {@link TestStore} gets the store.
 *
 * <pre>{@code
 * @WithKvStore
 * class CartTest {
 *     @Test
 *     void addsAnItem(Kv kv) {
 *         new Cart(kv, "ada").add("tea");
 *         assertEquals(Optional.of("tea"), kv.get("carts/ada"));
 *     }
 * }
 * }</pre>
 *
 * <p>If JUnit runs tests in parallel, those with this annotation still run one at a time.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(KvExtension.class)
@ResourceLock("io.kvcluster.junit.TestStore")
public @interface WithKvStore {}
