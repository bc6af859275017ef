/**
 * Compatibility with earlier releases. The nodes, {@code kv} and client of the previous release are a test resource that
 * {@code build/earlier-release} creates, and run with the libraries of this build. Of older builds, only data is kept.
 */
@NullMarked
package io.kvcluster.e2e.earlier;

import org.jspecify.annotations.NullMarked;
