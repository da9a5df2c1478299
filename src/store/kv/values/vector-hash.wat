;; Computes the polynomial of content-hash.ts over the first bytes of the memory, 32 bytes at a time. Each of the 32 lanes in the eight vectors sums
;; every 32nd byte and multiplies its sum by R^32 from block to block. At the end, each lane is multiplied by its own power of R.
;;
;; `end` is a multiple of 32 and greater than 0. `hash` is the hash of the data before.
(module
  ;; Without a maximum, the engine reserves 4 GiB of addresses even under `ulimit -v`.
  (memory (export "memory") 1 1)
  (func (export "run") (param $end i32) (param $hash i32) (result i32)
    (local $at i32) (local $step v128) (local $half v128)
    (local $s0 v128)
    (local $s1 v128)
    (local $s2 v128)
    (local $s3 v128)
    (local $s4 v128)
    (local $s5 v128)
    (local $s6 v128)
    (local $s7 v128)
    ;; R^32
    (local.set $step (v128.const i32x4 1148982401 1148982401 1148982401 1148982401))
    ;; Start with `hash` in the last lane, whose power of R is 1.
    (local.set $s7 (i32x4.replace_lane 3 (local.get $s7) (local.get $hash)))
    (loop $blocks
      (local.set $half (v128.load8x8_u offset=0 (local.get $at)))
      (local.set $s0 (i32x4.add (i32x4.mul (local.get $s0) (local.get $step)) (i32x4.extend_low_i16x8_u (local.get $half))))
      (local.set $s1 (i32x4.add (i32x4.mul (local.get $s1) (local.get $step)) (i32x4.extend_high_i16x8_u (local.get $half))))
      (local.set $half (v128.load8x8_u offset=8 (local.get $at)))
      (local.set $s2 (i32x4.add (i32x4.mul (local.get $s2) (local.get $step)) (i32x4.extend_low_i16x8_u (local.get $half))))
      (local.set $s3 (i32x4.add (i32x4.mul (local.get $s3) (local.get $step)) (i32x4.extend_high_i16x8_u (local.get $half))))
      (local.set $half (v128.load8x8_u offset=16 (local.get $at)))
      (local.set $s4 (i32x4.add (i32x4.mul (local.get $s4) (local.get $step)) (i32x4.extend_low_i16x8_u (local.get $half))))
      (local.set $s5 (i32x4.add (i32x4.mul (local.get $s5) (local.get $step)) (i32x4.extend_high_i16x8_u (local.get $half))))
      (local.set $half (v128.load8x8_u offset=24 (local.get $at)))
      (local.set $s6 (i32x4.add (i32x4.mul (local.get $s6) (local.get $step)) (i32x4.extend_low_i16x8_u (local.get $half))))
      (local.set $s7 (i32x4.add (i32x4.mul (local.get $s7) (local.get $step)) (i32x4.extend_high_i16x8_u (local.get $half))))
      (br_if $blocks (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 32))) (local.get $end))))
    ;; R^31 down to R^0
    (local.set $s0 (i32x4.mul (local.get $s0) (v128.const i32x4 -1607553509 301373017 1803070435 -586391951)))
    (local.set $s1 (i32x4.mul (local.get $s1) (v128.const i32x4 292500075 -135531831 1473602483 -1396512415)))
    (local.set $s2 (i32x4.mul (local.get $s2) (v128.const i32x4 -1407381061 1933797433 20659843 -1303534255)))
    (local.set $s3 (i32x4.mul (local.get $s3) (v128.const i32x4 390634507 -1071814999 -1391588269 878412353)))
    (local.set $s4 (i32x4.mul (local.get $s4) (v128.const i32x4 -694345381 -663527911 924097827 -745770959)))
    (local.set $s5 (i32x4.mul (local.get $s5) (v128.const i32x4 -424611413 1485291145 558416115 1566662433)))
    (local.set $s6 (i32x4.mul (local.get $s6) (v128.const i32x4 878009595 -61474823 1185368003 1345077009)))
    (local.set $s7 (i32x4.mul (local.get $s7) (v128.const i32x4 1055306571 637696617 16777619 1)))
    (local.set $s0 (i32x4.add (i32x4.add (i32x4.add (local.get $s0) (local.get $s1)) (i32x4.add (local.get $s2) (local.get $s3)))
                              (i32x4.add (i32x4.add (local.get $s4) (local.get $s5)) (i32x4.add (local.get $s6) (local.get $s7)))))
    (i32.add (i32.add (i32x4.extract_lane 0 (local.get $s0)) (i32x4.extract_lane 1 (local.get $s0)))
             (i32.add (i32x4.extract_lane 2 (local.get $s0)) (i32x4.extract_lane 3 (local.get $s0))))))
