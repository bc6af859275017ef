/**
 * Compatibility with earlier releases: their stored data, their nodes in a mixed cluster, their {@code kv} and their client library. Each release
 * is a test resource created by {@code build/earlier-release}, and runs with the libraries of this build.
 */
@NullMarked
package io.kvcluster.e2e.earlier;

import org.jspecify.annotations.NullMarked;
