// The nightly run has the other contract suites, on every release. Recordings of released nodes bind the fake in every run.
import '../../contract/verify.test.js';
