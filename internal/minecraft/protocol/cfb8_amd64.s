// SPDX-License-Identifier: Apache-2.0

//go:build !purego

#include "textflag.h"

// Byte 0 of the shift register is the oldest ciphertext byte, and byte 15 the newest.
// "PALIGNR $n, A, B" sets B to bytes n to 15 of A, followed by the first n bytes of B.

// NEXT_KEY derives round key i from the previous one in X0 (FIPS 197, section 5.2). Each new word
// is the XOR of the old words up to its position and of the word that AESKEYGENASSIST substitutes.
#define NEXT_KEY(i, rcon) \
	AESKEYGENASSIST $rcon, X0, X1; \
	PSHUFD          $0xff, X1, X1; \
	MOVO            X0, X2;        \
	PSLLO           $4, X2;        \
	PXOR            X2, X0;        \
	MOVO            X0, X2;        \
	PSLLO           $8, X2;        \
	PXOR            X2, X0;        \
	PXOR            X1, X0;        \
	MOVOU           X0, (16*i)(AX)

// func expandKey(keys *roundKeys, key *[16]byte)
TEXT ·expandKey(SB), NOSPLIT, $0-16
	MOVQ  keys+0(FP), AX
	MOVQ  key+8(FP), BX
	MOVOU (BX), X0
	MOVOU X0, (AX)
	NEXT_KEY(1, 0x01)
	NEXT_KEY(2, 0x02)
	NEXT_KEY(3, 0x04)
	NEXT_KEY(4, 0x08)
	NEXT_KEY(5, 0x10)
	NEXT_KEY(6, 0x20)
	NEXT_KEY(7, 0x40)
	NEXT_KEY(8, 0x80)
	NEXT_KEY(9, 0x1b)
	NEXT_KEY(10, 0x36)
	RET

// LOAD_KEYS loads the round keys at AX into X0 to X10.
#define LOAD_KEYS \
	MOVOU 0(AX), X0;   \
	MOVOU 16(AX), X1;  \
	MOVOU 32(AX), X2;  \
	MOVOU 48(AX), X3;  \
	MOVOU 64(AX), X4;  \
	MOVOU 80(AX), X5;  \
	MOVOU 96(AX), X6;  \
	MOVOU 112(AX), X7; \
	MOVOU 128(AX), X8; \
	MOVOU 144(AX), X9; \
	MOVOU 160(AX), X10

// MIDDLE_ROUNDS applies rounds 1 to 9 to a block.
#define MIDDLE_ROUNDS(block) \
	AESENC X1, block; \
	AESENC X2, block; \
	AESENC X3, block; \
	AESENC X4, block; \
	AESENC X5, block; \
	AESENC X6, block; \
	AESENC X7, block; \
	AESENC X8, block; \
	AESENC X9, block

// Each byte needs the ciphertext of the previous one, so latency sets the speed. The chain from
// byte to byte is only the ten rounds and one PALIGNR. The two XORs that belong in it, with the
// plaintext and with round key 0, are applied beforehand to the other operands:
//
//	X10  round key 10, with byte 15 of round key 0 XORed into byte 0
//	X11  round key 0, moved up by one byte, so that PALIGNR moves it back into place
//	X12  the shift register
//	X13  the block; at the top of the loop, the shift register XOR round key 0
//
// func encryptCFB8(keys *roundKeys, register *[16]byte, p []byte)
TEXT ·encryptCFB8(SB), NOSPLIT, $0-40
	MOVQ  keys+0(FP), AX
	MOVQ  register+8(FP), BX
	MOVQ  p_base+16(FP), SI
	MOVQ  p_len+24(FP), CX
	LOAD_KEYS
	MOVO  X0, X11
	PSRLO $15, X11
	PXOR  X11, X10
	MOVO  X0, X11
	PSLLO $1, X11
	MOVOU (BX), X12
	MOVO  X12, X13
	PXOR  X0, X13
	TESTQ CX, CX
	JZ    done

loop:
	MOVBLZX    (SI), DX
	MOVQ       DX, X14
	PXOR       X10, X14
	PXOR       X11, X12
	MIDDLE_ROUNDS(X13)
	AESENCLAST X14, X13     // Byte 0 is the ciphertext XOR byte 15 of round key 0.
	PALIGNR    $1, X12, X13 // This is the next shift register XOR round key 0.
	MOVO       X13, X12
	PXOR       X0, X12
	PEXTRB     $15, X12, (SI)
	INCQ       SI
	DECQ       CX
	JNZ        loop

done:
	MOVOU X12, (BX)
	RET

// The shift register depends only on the input. No block waits for another, so the processor
// overlaps the rounds of several bytes.
//
// func decryptCFB8(keys *roundKeys, register *[16]byte, p []byte)
TEXT ·decryptCFB8(SB), NOSPLIT, $0-40
	MOVQ  keys+0(FP), AX
	MOVQ  register+8(FP), BX
	MOVQ  p_base+16(FP), SI
	MOVQ  p_len+24(FP), CX
	LOAD_KEYS
	MOVOU (BX), X12
	TESTQ CX, CX
	JZ    done

loop:
	MOVBLZX    (SI), DX
	MOVQ       DX, X14
	MOVO       X12, X13
	PXOR       X0, X13
	MOVO       X14, X11
	PALIGNR    $1, X12, X11
	MOVO       X11, X12     // This is the next shift register.
	PXOR       X10, X14
	MIDDLE_ROUNDS(X13)
	AESENCLAST X14, X13     // Byte 0 is the plaintext.
	PEXTRB     $0, X13, (SI)
	INCQ       SI
	DECQ       CX
	JNZ        loop

done:
	MOVOU X12, (BX)
	RET
