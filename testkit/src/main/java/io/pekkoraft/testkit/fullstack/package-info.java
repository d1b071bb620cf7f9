/**
 * Runs whole actor systems on virtual time, on one thread. Actors, mailboxes, supervision,
 * serializers, Pekko Persistence and the write-ahead log are real. The test controls the clocks,
 * the disks and the network between the systems. To test an application, start with {@link
 * io.pekkoraft.testkit.fullstack.ApplicationTestKit}. For actor systems of any other kind, use
 * {@link io.pekkoraft.testkit.fullstack.VirtualWorld}.
 */
@NullMarked
package io.pekkoraft.testkit.fullstack;

import org.jspecify.annotations.NullMarked;
