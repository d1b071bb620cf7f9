package io.pekkoraft.log;

import org.apache.pekko.annotation.InternalApi;

/**
 * Identifies the latest known start of a member's process.
 *
 * @param member the member's name
 * @param incarnation the identity of its data directory
 * @param number the number of this start, which is greater than that of any earlier start on the
 *     same disk. A running member also takes a greater number while its log grows. If a disk is
 *     copied, a start on the original and a start on the copy get different numbers
 */
@InternalApi
public record MemberStart(NodeId member, long incarnation, long number) {}
