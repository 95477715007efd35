// SPDX-License-Identifier: Apache-2.0

//go:build !purego

#include "go_asm.h"
#include "textflag.h"

//	lane  stream  data  shift register  block  last round key XOR plaintext
//	0     AX      R8    X0              X4     X8
//	1     BX      R9    X1              X5     X9
//	2     CX      R10   X2              X6     X10
//	3     DX      R11   X3              X7     X11
//
// SI is the index of the byte. The 44 round keys do not fit into registers, so they stay in memory.

#define KEY(i, stream) (assemblyCFB8_keys+16*i)(stream)

#define LOAD(lane, stream, data, register) \
	MOVQ    (8*lane)(SI), stream;               \
	MOVQ    assemblyCFB8_pending(stream), data; \
	VMOVDQU assemblyCFB8_register(stream), register

#define BEGIN_BYTE(stream, data, register, block, last) \
	MOVBLZX (data)(SI*1), R12;           \
	VMOVD   R12, last;                   \
	VPXOR   KEY(10, stream), last, last; \
	VPXOR   KEY(0, stream), register, block

#define ROUND(i) \
	VAESENC KEY(i, AX), X4, X4; \
	VAESENC KEY(i, BX), X5, X5; \
	VAESENC KEY(i, CX), X6, X6; \
	VAESENC KEY(i, DX), X7, X7

// After the last round, byte 0 of the block is the ciphertext.
#define END_BYTE(data, register, block, last) \
	VAESENCLAST last, block, block;            \
	VPALIGNR    $1, register, block, register; \
	VPEXTRB     $0, block, (data)(SI*1)

// All lanes read their byte before any lane writes, so several lanes may hold the same stream.
//
// func encryptCFB8Lanes(streams *[4]*assemblyCFB8, n int)
TEXT ·encryptCFB8Lanes(SB), NOSPLIT, $0-16
	MOVQ streams+0(FP), SI
	MOVQ n+8(FP), DI
	LOAD(0, AX, R8, X0)
	LOAD(1, BX, R9, X1)
	LOAD(2, CX, R10, X2)
	LOAD(3, DX, R11, X3)
	XORQ SI, SI

loop:
	BEGIN_BYTE(AX, R8, X0, X4, X8)
	BEGIN_BYTE(BX, R9, X1, X5, X9)
	BEGIN_BYTE(CX, R10, X2, X6, X10)
	BEGIN_BYTE(DX, R11, X3, X7, X11)
	ROUND(1)
	ROUND(2)
	ROUND(3)
	ROUND(4)
	ROUND(5)
	ROUND(6)
	ROUND(7)
	ROUND(8)
	ROUND(9)
	END_BYTE(R8, X0, X4, X8)
	END_BYTE(R9, X1, X5, X9)
	END_BYTE(R10, X2, X6, X10)
	END_BYTE(R11, X3, X7, X11)
	INCQ SI
	CMPQ SI, DI
	JLT  loop

	VMOVDQU X0, assemblyCFB8_register(AX)
	VMOVDQU X1, assemblyCFB8_register(BX)
	VMOVDQU X2, assemblyCFB8_register(CX)
	VMOVDQU X3, assemblyCFB8_register(DX)
	RET
