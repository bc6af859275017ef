/**
 * A build-time workload that trains the JVM's AOT cache with loaded classes and method profiles (JEP 483 and 515). It
 * runs once per build, and nodes do not depend on it.
 */
@NullMarked
package io.kvcluster.node.training;

import org.jspecify.annotations.NullMarked;
