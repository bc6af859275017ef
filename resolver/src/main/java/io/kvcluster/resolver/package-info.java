/**
 * The API for custom conflict resolution. Applications implement {@link io.kvcluster.resolver.ConflictResolver} to
 * merge concurrent values, and test the implementation with {@link io.kvcluster.resolver.ResolverLaws}. Nodes call a
 * resolver from several threads. The module depends only on the JDK, so it adds no dependencies to a resolver's JAR.
 */
@NullMarked
package io.kvcluster.resolver;

import org.jspecify.annotations.NullMarked;
