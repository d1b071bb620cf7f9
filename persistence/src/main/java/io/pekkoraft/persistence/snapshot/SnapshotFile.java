package io.pekkoraft.persistence.snapshot;

/**
 * A durable snapshot file.
 *
 * @param name the locally generated file name in the snapshot directory
 * @param length the size of the content in bytes
 * @param contentHash the SHA-256 of the content, in hexadecimal
 */
public record SnapshotFile(String name, long length, String contentHash) {}
