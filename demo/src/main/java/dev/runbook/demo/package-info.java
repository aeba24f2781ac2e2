/** The demo on containers, which joins the command line and the test fleet. It is not part of the packages. */
@NullMarked
package dev.runbook.demo;

import org.jspecify.annotations.NullMarked;
