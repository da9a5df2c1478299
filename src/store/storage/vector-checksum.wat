;; The inner loop of vector-checksum.ts. It changes the words from `at` to `end`, which has to be greater. A word has 16 bytes.
;; Word k of that range gets an exclusive or with the words k, k + 89, k + 117 and k + 155 of the memory.
(module
  ;; Without a maximum, the engine reserves 4 GiB of addresses even under `ulimit -v`.
  (memory (export "memory") 1 1)
  (func (export "run") (param $at i32) (param $end i32)
    (local $k i32)
    (loop $words
      (v128.store (local.get $at)
        (v128.xor (v128.load (local.get $at))
          (v128.xor (v128.xor (v128.load (local.get $k)) (v128.load offset=1424 (local.get $k)))
                    (v128.xor (v128.load offset=1872 (local.get $k)) (v128.load offset=2480 (local.get $k))))))
      (local.set $k (i32.add (local.get $k) (i32.const 16)))
      (br_if $words (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 16))) (local.get $end))))))
