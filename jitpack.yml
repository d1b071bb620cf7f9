# Lets a project depend on a commit without a clone. See docs/setup.md.
jdk:
  - openjdk25
before_install:
  # The Maven that JitPack provides can be older than 3.10.
  - sdk install maven 3.10.3
  - sdk use maven 3.10.3
install:
  - .ci/jitpack
