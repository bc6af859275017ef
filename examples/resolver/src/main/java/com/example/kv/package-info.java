/** An example of a custom conflict resolver. */
@NullMarked
package com.example.kv;

import org.jspecify.annotations.NullMarked;
