/** Tests an application against a real store, without a container. Start with {@link io.kvcluster.junit.WithKvStore}. */
@NullMarked
package io.kvcluster.junit;

import org.jspecify.annotations.NullMarked;
