/** A compiler for {@code maven-compiler-plugin} that starts one process for the whole build, instead of two for each module (ADR 7). */
@NullMarked
package dev.starling.javac;

import org.jspecify.annotations.NullMarked;
