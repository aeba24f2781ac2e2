/** Which member is slow, and why: members and their hosts are looked at over some seconds, and compared. */
@NullMarked
package dev.runbook.health;

import org.jspecify.annotations.NullMarked;
