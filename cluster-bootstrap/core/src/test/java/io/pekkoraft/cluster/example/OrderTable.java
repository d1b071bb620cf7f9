package io.pekkoraft.cluster.example;

import java.util.ArrayList;
import java.util.List;

/** Stands for a database that all processes use. Each method is one transaction. */
final class OrderTable {
  private final List<String> open = new ArrayList<>();
  private long greatestToken;

  synchronized void add(String order) {
    open.add(order);
  }

  synchronized List<String> open() {
    return List.copyOf(open);
  }

  synchronized void fence(long token) {
    if (token < greatestToken) {
      throw new IllegalStateException("the lock has a later holder");
    }
    greatestToken = token;
  }

  synchronized void bill(String order, long token) {
    fence(token);
    open.remove(order);
  }
}
